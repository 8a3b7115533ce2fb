package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import io.whorl.api.IndexField;
import io.whorl.api.StorageFullException;
import io.whorl.api.WriteOptions;
import io.whorl.support.Waits;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/** Fills the volumes of a cluster, makes data obsolete, and expects the nodes to use its space again. */
final class FullDisks {
    static final int VOLUME_MIB = 64;

    /** What makes room. */
    enum Remedy {
        JOIN,
        EXPIRY,
        EVICTION,
        CLEAR,
        DELETES,
        DROPPED_BUCKET,
        DROPPED_INDEX,
        FOREIGN_FILE_DELETED
    }

    private static final String BUCKET = "filling";
    private static final IndexField<String> TAGS = IndexField.text("/tags");
    private static final long RESERVE_BYTES = (VOLUME_MIB << 20) / 12;

    private static final int TAGS_PER_VALUE = 200;
    private static final int TAG_BYTES = 180;
    private static final long VALUE_BYTES = TAGS_PER_VALUE * TAG_BYTES * 4 / 3;

    private final DiskCluster cluster;
    private final Remedy remedy;
    private final SplittableRandom random;
    private int values;

    FullDisks(DiskCluster cluster, Remedy remedy, SplittableRandom random) {
        this.cluster = cluster;
        this.remedy = remedy;
        this.random = random;
    }

    /** Stores a few megabytes, and lets a foreign file take all other space and a part of the reserve. */
    void fill() throws IOException {
        cluster.eventually(
                "the bucket",
                () -> cluster.node(0).defineBucket(BUCKET, options().build()));
        if (remedy == Remedy.DROPPED_INDEX) {
            cluster.eventually("the index", () -> bucket().index(TAGS).awaitBuilt(Waits.LIMIT));
        }
        while (values < (remedy == Remedy.JOIN ? 256 : 80)) {
            put(values++, value());
        }
        for (int node = 0; node < DiskCluster.FOUNDERS; node++) {
            // An application's log may take even the space that RocksDB needs.
            takeSpace(
                    node,
                    remedy == Remedy.FOREIGN_FILE_DELETED && random.nextBoolean() ? 0 : RESERVE_BYTES - (256 << 10));
        }

        cluster.eventually(
                "full disks",
                () -> assertThatThrownBy(this::putUntilRejected)
                        .matches(e -> e instanceof StorageFullException
                                || e.getMessage().contains("STORAGE_FULL")));
    }

    private void putUntilRejected() {
        while (true) {
            bucket().put(values, value());
            values++;
        }
    }

    private void takeSpace(int node, long bytesToLeave) throws IOException {
        File file = foreignFile(node).toFile();
        byte[] chunk = new byte[1 << 20];
        try (FileOutputStream out = new FileOutputStream(file)) {
            for (long excess = file.getUsableSpace() - bytesToLeave;
                    excess > 0;
                    excess = file.getUsableSpace() - bytesToLeave) {
                out.write(chunk, 0, (int) Math.min(chunk.length, excess));
            }
        } catch (IOException e) {
            if (bytesToLeave > 0) { // Otherwise the node has taken the last bytes.
                throw e;
            }
        }
    }

    void makeRoom() throws IOException {
        switch (remedy) {
            case DELETES ->
                IntStream.range(0, values)
                        .filter(key -> key % 4 > 0)
                        .forEach(key -> cluster.eventually("a delete", () -> bucket().delete(key)));
            case EXPIRY -> cluster.skipTime(Duration.ofHours(2));
            case EVICTION ->
                cluster.eventually(
                        "a lower bound",
                        () -> cluster.node(0)
                                .changeBucket(
                                        BUCKET, options().maxBytes(1 << 20).build()));
            case CLEAR -> cluster.eventually("the clear", () -> bucket().clear());
            case DROPPED_BUCKET -> cluster.eventually("the drop", this::dropBucket);
            case DROPPED_INDEX -> cluster.eventually("the drop", () -> bucket().dropIndex(TAGS));
            case JOIN -> cluster.start(DiskCluster.FOUNDERS);
            case FOREIGN_FILE_DELETED -> deleteForeignFiles();
        }
        cluster.eventually("free space", () -> {
            for (int node = 0; node < DiskCluster.FOUNDERS; node++) {
                assertThat(tableBytes(node))
                        .as(cluster.node(node).status()::toString)
                        .isLessThan(maxRemainingBytes());
            }
        });
        put(0, value());
        cluster.awaitHealthy();
        deleteForeignFiles();
    }

    private long tableBytes(int node) {
        return FileDamage.files(cluster.directory(node), ".*sst").stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private long maxRemainingBytes() {
        long stored = values * VALUE_BYTES;
        return switch (remedy) {
            case FOREIGN_FILE_DELETED -> Long.MAX_VALUE;
            case DROPPED_INDEX -> stored * 3 / 2;
            case JOIN -> stored * 9 / 10;
            default -> stored / 2;
        };
    }

    private void dropBucket() {
        if (cluster.node(0).buckets().containsKey(BUCKET)) {
            cluster.node(0).dropBucket(BUCKET);
        }
    }

    private void deleteForeignFiles() throws IOException {
        for (int node = 0; node < DiskCluster.FOUNDERS; node++) {
            Files.deleteIfExists(foreignFile(node));
        }
    }

    private Path foreignFile(int node) {
        return cluster.directory(node).resolveSibling("foreign");
    }

    private BucketOptions.Builder options() {
        return switch (remedy) {
            case EXPIRY -> BucketOptions.builder().expireAfter(Duration.ofHours(1));
            case EVICTION ->
                BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS).maxBytes(1 << 30);
            default -> BucketOptions.builder();
        };
    }

    private void put(int key, byte[] value) {
        cluster.eventually(
                "a put on all replicas",
                () -> bucket().with(WriteOptions.quorum(3).strict()).put(key, value));
    }

    private Bucket<Integer, byte[]> bucket() {
        return cluster.node(0).bucket(BUCKET, Codec.int32(), Codec.bytes());
    }

    /** Returns JSON that LZ4 cannot compress. */
    private byte[] value() {
        StringJoiner json = new StringJoiner("\",\"", "{\"tags\":[\"", "\"]}");
        byte[] tag = new byte[TAG_BYTES];
        for (int i = 0; i < TAGS_PER_VALUE; i++) {
            random.nextBytes(tag);
            json.add(Base64.getEncoder().encodeToString(tag));
        }
        return json.toString().getBytes(StandardCharsets.US_ASCII);
    }
}
