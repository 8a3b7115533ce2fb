package io.whorl.disks;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.WhorlException;
import io.whorl.storage.ClosedDirectory;
import io.whorl.storage.damage.DamageMarker;
import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.TableProperties;

/** Damages the table file with the values on nodes that have too few intact peers for a plain replacement. */
@Tag("slow")
class LastCopyTest {

    private static final int KEYS = 400;

    private enum TablePart {
        VALUES,
        FILTER,
        INDEX
    }

    @TempDir
    Path root;

    @ParameterizedTest
    @EnumSource(names = {"VALUES", "INDEX"})
    void a_single_node_serves_everything_once_the_intact_file_is_back(TablePart part) throws Exception {
        try (Whorl node = single()) {
            IntStream.range(0, KEYS).forEach(key -> bucket(node).put(key, value(key)));
        }
        Path table = largestTable(root);
        byte[] intact = Files.readAllBytes(table);
        damage(table, part);

        // Each start adds a file, so that a compaction becomes due.
        for (int start = 0; start < 5; start++) {
            try (Whorl node = single()) {
                assertThat(served(node)).isLessThan(KEYS);
                await("the advice")
                        .untilAsserted(
                                () -> assertThat(node.status().purgeBlocked().orElse(""))
                                        .contains("intact copy"));
                node.bucket("other", Codec.int32(), Codec.int32()).put(start, start);
            }
        }
        Files.write(table, intact);

        try (Whorl node = single()) {
            assertThat(served(node)).isEqualTo(KEYS);
            await("compactions")
                    .until(() -> FileDamage.files(root, "DAMAGED|REPAIR.*").isEmpty()
                            && node.status().isHealthy());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"VALUES", "FILTER"})
    void a_single_node_serves_the_rest_once_the_loss_is_accepted(TablePart part) throws Exception {
        try (Whorl node = single()) {
            IntStream.range(0, KEYS).forEach(key -> bucket(node).put(key, value(key)));
        }
        Path table = largestTable(root);
        byte[] intact = Files.readAllBytes(table);
        damage(table, part);
        int minServed = part == TablePart.FILTER ? KEYS : KEYS - 2;

        try (Whorl node = single()) {
            await("the remaining values").ignoreExceptions().untilAsserted(() -> {
                node.acceptLoss("values", OptionalInt.empty());
                assertThat(served(node)).isGreaterThanOrEqualTo(minServed);
                assertThat(node.status().inDoubt()).isEmpty();
                FileDamage.assertGone(root);
            });
            IntStream.range(0, KEYS).forEach(key -> bucket(node).put(key, value(key)));
            assertThat(served(node)).isEqualTo(KEYS);
        }

        // A compaction can replace a file whose filter is damaged, so that nothing is set aside.
        if (part == TablePart.VALUES) {
            Path original = root.resolve("damaged-1");
            Files.write(original.resolve(root.relativize(table)), intact);
            try (Whorl node = single(original)) {
                assertThat(served(node)).isEqualTo(KEYS);
            }
        }
    }

    @Test
    void accepting_the_loss_of_an_index_keeps_the_file_and_the_newer_values() throws Exception {
        try (Whorl node = single()) {
            IntStream.range(0, KEYS).forEach(key -> bucket(node).put(key, value(key)));
        }
        Path table = largestTable(root);
        try (Whorl node = single()) {
            IntStream.range(KEYS, 2 * KEYS).forEach(key -> bucket(node).put(key, value(key)));
        }
        damage(table, TablePart.INDEX);
        byte[] damaged = Files.readAllBytes(table);

        try (Whorl node = single()) {
            assertThat(served(node)).isLessThan(KEYS);
            await("the quarantine").until(() -> node.status().inDoubt().size() == 16);
            node.acceptLoss("values", OptionalInt.empty());
            await("the end of the quarantine")
                    .until(() -> node.status().inDoubt().isEmpty());
            assertThat(IntStream.range(KEYS, 2 * KEYS).filter(key -> !isServed(node, key)))
                    .isEmpty();
            assertThat(root.resolve("damaged-1/rocks").resolve(table.getFileName()))
                    .hasBinaryContent(damaged);
        }
        try (Whorl node = single()) {
            assertThat(bucket(node).scan().keys().count()).isGreaterThanOrEqualTo(KEYS);
            assertThat(node.status().inDoubt()).isEmpty();
        }
        FileDamage.assertGone(root);
    }

    @ParameterizedTest
    @CsvSource({"VALUES, false", "FILTER, false", "INDEX, false", "VALUES, true"})
    void two_damaged_nodes_of_three_recover(TablePart part, boolean prefersReplacement) throws Exception {
        try (DiskCluster cluster = new DiskCluster(root)) {
            fill(cluster);
            for (int node = 0; node < 2; node++) {
                cluster.stop(node);
                Path table = largestTable(cluster.directory(node));
                damage(table, part);
                if (prefersReplacement) {
                    new DamageMarker(table.getParent())
                            .write(table.getFileName().toString());
                }
            }
            IntStream.of(0, 1).forEach(cluster::start);

            assertRecovers(cluster);
        }
    }

    @Test
    void a_node_with_a_damaged_block_and_one_with_a_missing_file_recover() throws Exception {
        try (DiskCluster cluster = new DiskCluster(root)) {
            fill(cluster);
            IntStream.of(0, 1).forEach(cluster::stop);
            damage(largestTable(cluster.directory(0)), TablePart.VALUES);
            Files.delete(largestTable(cluster.directory(1)));
            DiskFaultRun.makeScrubDue(cluster.directory(0));
            cluster.start(0);
            cluster.eventually(
                    "the quarantine",
                    () -> assertThat(cluster.node(0).status().inDoubt()).isNotEmpty());
            cluster.start(1);
            assertRecovers(cluster);
        }
    }

    @Test
    void a_write_whose_copies_are_all_damaged_is_reported_as_lost() throws Exception {
        try (DiskCluster cluster = new DiskCluster(root)) {
            fill(cluster);
            cluster.stop(2);
            cluster.eventually("a put", () -> bucket(cluster.node(0)).put(KEYS, value(KEYS)));
            String part = new String(value(KEYS), 2_000, 32, StandardCharsets.ISO_8859_1);
            for (int node = 0; node < 2; node++) {
                cluster.stop(node);
                Path table = largestTable(cluster.directory(node));
                FileDamage.OVERWRITTEN.inflict(
                        table,
                        Files.readString(table, StandardCharsets.ISO_8859_1).indexOf(part));
            }
            IntStream.of(0, 1, 2).forEach(cluster::start);

            cluster.eventually("the report", () -> {
                assertThat(bucket(cluster.node(2)).get(KEYS)).isEmpty();
                assertThat(cluster.nodes())
                        .allMatch(node -> node.status().inDoubt().isEmpty()
                                && node.status().lost().size() == 1);
            });
            cluster.eventually("the acceptance", () -> {
                cluster.node(2).acceptLoss("values", OptionalInt.empty());
                cluster.deleteDamagedFiles();
                cluster.assertHealthy();
            });
            assertRecovers(cluster);
        }
    }

    private static void fill(DiskCluster cluster) {
        cluster.bootstrap();
        IntStream.range(0, KEYS)
                .forEach(key -> cluster.eventually(
                        "a put", () -> bucket(cluster.node(0)).put(key, value(key))));
        cluster.awaitReplicated();
    }

    private static void assertRecovers(DiskCluster cluster) {
        cluster.eventually("the recovery", () -> {
            assertThat(cluster.nodes())
                    .allMatch(node -> node.ready().toCompletableFuture().isDone());
            assertThat(List.of(served(cluster.node(0)), served(cluster.node(1))))
                    .containsOnly(KEYS);
            cluster.deleteDamagedFiles();
            IntStream.of(0, 1).mapToObj(cluster::directory).forEach(FileDamage::assertGone);
            cluster.assertHealthy();
        });
        cluster.stop(2);
        cluster.eventually(
                "all values", () -> assertThat(served(cluster.node(0))).isEqualTo(KEYS));
    }

    private Whorl single() {
        return single(root);
    }

    private static Whorl single(Path directory) {
        return Whorl.builder()
                .dataDirectory(directory)
                .partitions(16)
                .requestTimeout(Waits.LIMIT)
                .start();
    }

    private static Path largestTable(Path directory) throws RocksDBException {
        // A database does not open normally if the index or the filter of a file in level 0 is damaged.
        new ClosedDirectory(directory).compact();
        return FileDamage.files(directory, ".*sst").stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
    }

    private static void damage(Path table, TablePart part) throws IOException, RocksDBException {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.toString());
            TableProperties sizes = reader.getTableProperties();
            long offset = switch (part) {
                case VALUES -> sizes.getDataSize() / 3;
                case FILTER -> sizes.getDataSize() + 20;
                case INDEX -> sizes.getDataSize() + sizes.getFilterSize() + sizes.getIndexSize() / 4;
            };
            FileDamage.OVERWRITTEN.inflict(table, offset);
        }
    }

    private static int served(Whorl node) {
        return (int) IntStream.range(0, KEYS).filter(key -> isServed(node, key)).count();
    }

    private static boolean isServed(Whorl node, int key) {
        try {
            return Arrays.equals(bucket(node).get(key).orElse(null), value(key));
        } catch (WhorlException e) {
            return false;
        }
    }

    private static Bucket<Integer, byte[]> bucket(Whorl node) {
        return node.bucket("values", Codec.int32(), Codec.bytes());
    }

    private static byte[] value(int key) {
        byte[] value = new byte[4_000];
        new SplittableRandom(key).nextBytes(value);
        return value;
    }
}
