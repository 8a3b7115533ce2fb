package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Difference;
import io.whorl.api.View;
import io.whorl.api.WhorlException;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Keeps a client's view open while node processes are killed and restarted. Every node is the view's source for some
 * partitions, and every node is stopped once.
 */
@Tag("slow")
class ViewThroughRestartsTest {
    private static final int NODES = 3;
    private static final int KEYS = 200;
    private static final int WRITES_PER_STEP = 80;

    private final SplittableRandom random = new SplittableRandom(11);
    private final Map<String, Long> expected = new HashMap<>();
    private final Map<String, Long> reported = new ConcurrentHashMap<>();
    private final Queue<Difference<String, Long>> inconsistent = new ConcurrentLinkedQueue<>();
    private long version;

    @TempDir
    Path directory;

    @Test
    void a_view_stays_right_through_a_kill_and_a_rolling_restart() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(NODES, directory)) {
            cluster.connectDirectly();
            cluster.startUntilServing(0, 1, 2);
            try (WhorlClient client = connect(cluster)) {
                Bucket<String, Long> bucket =
                        client.bucket("viewed", Codec.utf8(), Codec.int64()).strict();
                try (View<String, Long> view = bucket.view()) {
                    view.subscribe(this::onDifference);
                    write(bucket);
                    cluster.kill(0);
                    writeAndCheck(bucket, view);
                    cluster.startUntilServing(0);
                    cluster.awaitNextMayStop(0);
                    for (int node = NODES - 1; node >= 0; node--) {
                        write(bucket);
                        cluster.close(node);
                        writeAndCheck(bucket, view);
                        cluster.startUntilServing(node);
                        cluster.awaitNextMayStop(node);
                    }
                    writeAndCheck(bucket, view);

                    await().untilAsserted(() -> assertThat(reported).isEqualTo(expected));
                    assertThat(inconsistent).isEmpty();
                }
            }
        }
    }

    private static WhorlClient connect(ProcessCluster cluster) {
        return Whorl.builder()
                .clusterName("processes")
                .contactPoints(cluster.contactPoints().split(","))
                .requestTimeout(Duration.ofSeconds(30))
                .startTimeout(Waits.LIMIT)
                .connect();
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
            long value = ++version;
            if (random.nextInt(3) == 0) {
                untilAcknowledged(() -> bucket.delete(key));
                expected.remove(key);
            } else {
                untilAcknowledged(() -> bucket.put(key, value));
                expected.put(key, value);
            }
        }
    }

    /** A write fails if its connection is lost, which the client may not have noticed right after a kill. */
    private static void untilAcknowledged(Runnable write) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(WhorlException.class)
                .untilAsserted(write::run);
    }

    private void writeAndCheck(Bucket<String, Long> bucket, View<String, Long> view) {
        write(bucket);
        view.awaitCurrent(Waits.LIMIT);
        assertThat(new HashMap<>(view.asMap())).isEqualTo(expected);
    }
}
