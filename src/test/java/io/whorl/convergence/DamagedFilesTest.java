package io.whorl.convergence;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.core.spi.Space;
import io.whorl.storage.ClosedDirectory;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages a different block of the same partition on two of three nodes. */
@Tag("slow")
class DamagedFilesTest {
    private static final int NODES = 3;
    private static final int KEYS = 120;

    @TempDir
    Path directory;

    @Test
    void the_nodes_restore_each_other_and_bring_no_old_value_back() throws Exception {
        write(1);
        write(2);
        List<Path> damaged = new ArrayList<>();
        for (int node = 0; node < NODES - 1; node++) {
            damaged.add(flip(node, value(20 + 40 * node, 2)));
        }

        try (MessageCountingCluster cluster = start()) {
            await("the repair of all files").ignoreExceptions().until(() -> {
                for (int node = 0; node < NODES; node++) {
                    bucket(cluster, node).async().get(20 + 40 * node);
                }
                return damaged.stream().allMatch(Files::notExists);
            });
            await("all values").ignoreExceptions().untilAsserted(() -> {
                for (int node = 0; node < NODES; node++) {
                    assertValues(bucket(cluster, node));
                    assertThat(cluster.node(node).status().inDoubt()).isEmpty();
                }
            });
            cluster.awaitConverged();
        }
        for (int node = 0; node < NODES; node++) {
            ClosedDirectory closed = new ClosedDirectory(directory.resolve("node-" + node));
            closed.compact();
            assertThat(closed.entries().get(Space.RECORDS)).isGreaterThanOrEqualTo(KEYS / 2);
        }
    }

    private static void assertValues(Bucket<Integer, byte[]> bucket) {
        for (int key = 0; key < KEYS; key++) {
            assertThat(bucket.get(key).orElse(null)).as("key %d", key).isEqualTo(key % 2 == 0 ? value(key, 2) : null);
        }
    }

    /** The second version deletes the odd keys. */
    private void write(int version) throws Exception {
        try (MessageCountingCluster cluster = start()) {
            Bucket<Integer, byte[]> bucket = bucket(cluster, 0);
            for (int key = 0; key < KEYS; key++) {
                if (version == 2 && key % 2 == 1) {
                    bucket.delete(key);
                } else {
                    bucket.put(key, value(key, version));
                }
            }
            cluster.awaitConverged();
        }
    }

    private Path flip(int node, byte[] value) throws IOException {
        Path data = directory.resolve("node-" + node);
        RocksStorageEngine.open(data, RocksOptions.defaults()).close(); // moves the WAL into a table file
        String part = new String(value, 500, 32, StandardCharsets.ISO_8859_1);
        try (Stream<Path> files = Files.list(data.resolve("rocks"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".sst")).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int offset = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(part);
                if (offset >= 0) {
                    bytes[offset] ^= 1;
                    return Files.write(file, bytes);
                }
            }
        }
        throw new AssertionError("no table file has the value");
    }

    private MessageCountingCluster start() throws Exception {
        return new MessageCountingCluster(NODES, 1, Optional.of(directory), UnaryOperator.identity());
    }

    private static Bucket<Integer, byte[]> bucket(MessageCountingCluster cluster, int node) {
        return cluster.node(node).bucket("carts", Codec.int32(), Codec.bytes());
    }

    private static byte[] value(int key, int version) {
        byte[] value = new byte[1_000];
        new SplittableRandom(version * KEYS + key).nextBytes(value);
        return value;
    }
}
