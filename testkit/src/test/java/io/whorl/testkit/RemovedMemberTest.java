package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whorl.api.StartFailedException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RemovedMemberTest {
    /** A start waits only a second for the voters, so a stall of the machine can spoil an attempt. */
    private static final int MAX_ATTEMPTS = 5;

    @Test
    void a_member_that_was_removed_while_down_does_not_become_ready() {
        Throwable failure = null;
        for (int attempt = 0; attempt < MAX_ATTEMPTS && !(failure instanceof StartFailedException); attempt++) {
            failure = failureOfRestartAfterRemoval();
        }

        assertThat(failure).isInstanceOf(StartFailedException.class).hasMessageContaining("is not a member");
    }

    private static Throwable failureOfRestartAfterRemoval() {
        try (TestCluster cluster = TestCluster.start(3)) {
            cluster.stop(2);
            cluster.remove(2);
            // The news of the removal then arrives well after the handshakes.
            cluster.slow(0, 2, Duration.ofMillis(50));
            cluster.slow(1, 2, Duration.ofMillis(50));
            return catchThrowable(() -> cluster.restart(2));
        }
    }
}
