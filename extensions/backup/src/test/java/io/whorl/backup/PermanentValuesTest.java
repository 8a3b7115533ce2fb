package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Scan;
import io.whorl.api.Versioned;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was stored before its bucket got a default expiry stays without an expiry in every kind of copy. */
@Tag("slow")
class PermanentValuesTest {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final List<String> BUCKETS = List.of("licences", "tags", "visits");

    private final TestCluster from = TestCluster.builder(1).partitions(2).start();
    private final TestCluster to = TestCluster.builder(1).partitions(2).start();
    private final BucketOperations source = from.node(0);

    private static Bucket<String, String> licences(BucketOperations cluster) {
        return cluster.bucket("licences", Codec.utf8(), Codec.utf8());
    }

    private static Counters<String> visits(BucketOperations cluster) {
        return cluster.counters("visits", Codec.utf8());
    }

    @BeforeEach
    void fill() {
        licences(source).put("for life", "alice");
        CausalContext empty = licences(source).fetch("siblings").context();
        licences(source).put("siblings", "bob", empty);
        licences(source).put("siblings", "carol", empty);
        source.sets("tags", Codec.utf8(), Codec.utf8()).add("alice", "red");
        visits(source).add("for life", 7);
        source.defineBucket(
                "licences", BucketOptions.builder().expireAfter(MONTH).build());
        source.defineBucket(
                "tags",
                BucketOptions.builder().partitionKeys().expireAfter(MONTH).build());
        source.defineBucket(
                "visits", BucketOptions.builder().counters().expireAfter(MONTH).build());
        licences(source).put("trial", "dave");
        visits(source).add("trial", 1);
    }

    @AfterEach
    void close() {
        from.close();
        to.close();
    }

    private static <K, V> List<K> permanentKeys(Scan<K, Versioned<V>> scan) {
        return scan.stream()
                .filter(entry -> entry.getValue().expiries().stream().allMatch(Optional::isEmpty))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void assertExpiriesAreKept(BucketOperations copy) {
        assertThat(permanentKeys(licences(copy).scanVersions())).containsExactlyInAnyOrder("for life", "siblings");
        assertThat(licences(copy).fetch("siblings").values()).hasSize(2);
        assertThat(licences(copy).fetch("trial").expiry()).isPresent();
        assertThat(permanentKeys(copy.bucket("tags", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.bytes())
                        .scanVersions()))
                .hasSize(1);
        assertThat(permanentKeys(visits(copy).scanVersions())).containsExactly("for life");
        assertThat(visits(copy).scan().stream())
                .containsExactlyInAnyOrder(Map.entry("for life", 7L), Map.entry("trial", 1L));
    }

    @Test
    void in_a_mirror() {
        try (RunningMirror mirror = Mirror.of(source).to(to.client())) {
            mirror.awaitCurrent(Waits.LIMIT);
        }

        assertExpiriesAreKept(to.node(0));
    }

    @Test
    void in_a_restore_even_over_a_counter_that_has_an_expiry(@TempDir Path directory) {
        Backup.of(source).to(directory);
        to.node(0).createBucket("visits", source.buckets().get("visits"));
        visits(to.node(0)).add("for life", 7);

        Restore.from(directory).into(to.node(0));

        assertExpiriesAreKept(to.node(0));
    }

    @Test
    void in_the_import_of_an_export(@TempDir Path directory) {
        for (String bucket : BUCKETS) {
            Path file = directory.resolve(bucket + ".jsonl");
            Export.of(source).bucket(bucket, file);
            to.node(0).createBucket(bucket, source.buckets().get(bucket));
            Import.from(file).into(to.node(0), bucket);
        }

        assertExpiriesAreKept(to.node(0));
    }
}
