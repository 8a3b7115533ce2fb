package io.whorl.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Difference;
import io.whorl.api.View;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps a client's view open while nodes are killed and restarted, on virtual time. Every node is the view's source for
 * some partitions, and every node is stopped once.
 */
@Tag("slow")
@Tag("background")
class ViewThroughRestartsTest {
    private static final int KEYS = 60;
    private static final int WRITES_PER_STEP = 30;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SplittableRandom random = new SplittableRandom(11);
    private final Map<String, Long> expected = new HashMap<>();
    private final Map<String, Long> reported = new HashMap<>();
    private final List<Difference<String, Long>> inconsistent = new ArrayList<>();
    private long version;

    @Test
    void a_view_stays_right_through_a_kill_and_a_rolling_restart() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.startCluster();
            Bucket<String, Long> bucket = world.home()
                    .connect(cluster)
                    .bucket("viewed", Codec.utf8(), Codec.int64())
                    .strict();
            View<String, Long> view = bucket.view();
            view.subscribe(this::onDifference);
            write(bucket);

            cluster.hosts().get(0).crash(false, world.random("crash"));
            world.sleep(Duration.ofSeconds(1));
            writeAndCheck(bucket, view);
            restart(cluster, 0);

            for (int node = 2; node >= 0; node--) {
                write(bucket);
                cluster.stop(node);
                world.sleep(Duration.ofSeconds(1));
                writeAndCheck(bucket, view);
                restart(cluster, node);
            }

            writeAndCheck(bucket, view);
            assertThat(reported).isEqualTo(expected);
            assertThat(inconsistent).isEmpty();
        });
    }

    private static void restart(SimulatedCluster cluster, int node) throws InterruptedException {
        cluster.startAll();
        cluster.awaitReady();
        cluster.node(node).awaitNextMayStop(MINUTE);
    }

    /** Each difference must continue the previous one of its key, and must change something. */
    private void onDifference(Difference<String, Long> difference) {
        Long previous = difference.after().isPresent()
                ? reported.put(difference.key(), difference.after().get())
                : reported.remove(difference.key());
        if (!Optional.ofNullable(previous).equals(difference.before())
                || difference.before().equals(difference.after())) {
            inconsistent.add(difference);
        }
    }

    private void write(Bucket<String, Long> bucket) {
        for (int i = 0; i < WRITES_PER_STEP; i++) {
            String key = "key-" + random.nextInt(KEYS);
            if (random.nextInt(3) == 0) {
                bucket.delete(key);
                expected.remove(key);
            } else {
                bucket.put(key, ++version);
                expected.put(key, version);
            }
        }
    }

    private void writeAndCheck(Bucket<String, Long> bucket, View<String, Long> view) {
        write(bucket);
        view.awaitCurrent(MINUTE);
        assertThat(new HashMap<>(view.asMap())).isEqualTo(expected);
    }
}
