package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.coordinate.DeadlineClock;
import io.whorl.core.testing.TestWorld;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {
    private static final long TIMEOUT_NANOS = 5_000 * TestWorld.MILLISECOND;

    private final TestWorld world = new TestWorld(1);
    private long pausedMillis;
    private final DeadlineClock clock = new DeadlineClock(
            () -> world.now() + pausedMillis * TestWorld.MILLISECOND,
            () -> world.now() / TestWorld.MILLISECOND + pausedMillis);
    private final PauseDetector detector = new PauseDetector(clock, world.lane());

    @BeforeEach
    void idle() {
        detector.start();
        world.run(60_000);
    }

    private long remainingMillis() {
        return (detector.beginBy(TIMEOUT_NANOS) - clock.now()) / TestWorld.MILLISECOND;
    }

    @Test
    void an_idle_node_is_not_paused() {
        assertThat(remainingMillis()).isEqualTo(5_000);
    }

    @Test
    void a_timeout_counts_from_the_start_of_a_pause_until_the_sockets_are_drained() {
        pausedMillis += 6_000;
        assertThat(remainingMillis()).isEqualTo(-1_000);
        world.run(1_000);
        assertThat(remainingMillis()).isEqualTo(-2_000);
        world.run(1_100);
        assertThat(remainingMillis()).isEqualTo(5_000);
    }

    @Test
    void no_socket_is_drained_during_a_second_pause() {
        pausedMillis += 3_000;
        world.run(100);
        pausedMillis += 3_000;
        assertThat(remainingMillis()).isNegative();
    }

    @Test
    void frequent_short_pauses_do_not_add_up() {
        for (int i = 0; i < 100; i++) {
            pausedMillis += 400;
            world.run(200);
            assertThat(remainingMillis()).isPositive();
        }
    }
}
