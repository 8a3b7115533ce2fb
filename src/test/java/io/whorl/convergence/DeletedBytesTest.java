package io.whorl.convergence;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.AsyncBucket;
import io.whorl.api.Codec;
import io.whorl.core.spi.Space;
import io.whorl.storage.ClosedDirectory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that deleted keys leave nothing in RocksDB once every replica has seen the deletes. The system property
 * {@code whorl.test.mebibytes} sets how much data is written first; the default is 20 MiB.
 */
@Tag("slow")
class DeletedBytesTest {
    private static final int PARTITIONS = 16;
    private static final int VALUE_BYTES = 16 << 10;
    private static final long LOADED_BYTES = (long) Integer.getInteger("whorl.test.mebibytes", 20) << 20;
    private static final int KEYS = (int) (LOADED_BYTES / VALUE_BYTES);
    private static final int MAX_IN_FLIGHT = 32; // a lane admits this many requests, however slow it is
    private static final long MAX_REMAINING_BYTES = 2 << 20;

    @TempDir
    Path directory;

    @Test
    void keys_deleted_on_all_replicas_leave_no_entries_and_few_bytes() throws Exception {
        int nodes;
        try (MessageCountingCluster cluster =
                new MessageCountingCluster(3, PARTITIONS, Optional.of(directory), UnaryOperator.identity())) {
            nodes = cluster.size();
            loadAndDelete(cluster);
        }
        for (int node = 0; node < nodes; node++) {
            ClosedDirectory closed = new ClosedDirectory(directory.resolve("node-" + node));
            closed.compact();
            Map<Space, Long> entries = closed.entries();
            System.out.printf(
                    "deleted %d MiB of %d keys: node %d has %s and %d bytes of files%n",
                    LOADED_BYTES >> 20, KEYS, node, entries, closed.bytes());
            assertThat(entries.get(Space.RECORDS)).as("records").isZero();
            assertThat(entries.get(Space.DOTS))
                    .as("dots that some replica may lack")
                    .isZero();
            assertThat(entries.get(Space.HINTS)).as("hints").isZero();
            assertThat(entries.get(Space.META))
                    .as("identity, cluster state, and a seen-set entry per replica and incarnation")
                    .isLessThan(20L + PARTITIONS * (2L + nodes));
            assertThat(closed.bytes()).as("bytes of all files").isLessThan(MAX_REMAINING_BYTES);
        }
    }

    private static void loadAndDelete(MessageCountingCluster cluster) throws InterruptedException {
        AsyncBucket<String, byte[]> bucket =
                cluster.node(0).bucket("large", Codec.utf8(), Codec.bytes()).async();
        SplittableRandom random = new SplittableRandom(1); // random bytes, which LZ4 cannot compress
        RequestPipeline requests = new RequestPipeline(MAX_IN_FLIGHT);
        for (int i = 0; i < KEYS; i++) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            String key = "key-" + i;
            requests.submit(() -> bucket.put(key, value));
        }
        requests.awaitAll();
        cluster.awaitConverged();
        RequestPipeline deletes = new RequestPipeline(MAX_IN_FLIGHT);
        for (int i = 0; i < KEYS; i++) {
            String key = "key-" + i;
            deletes.submit(() -> bucket.delete(key));
        }
        deletes.awaitAll();
        await("all replicas have seen all deletes").until(() -> {
            boolean empty = true;
            for (int node = 0; node < cluster.size(); node++) {
                empty &= cluster.replicas(node).stream()
                        .allMatch(replica ->
                                replica.records().isEmpty() && replica.logged().isEmpty());
            }
            return empty;
        });
    }
}
