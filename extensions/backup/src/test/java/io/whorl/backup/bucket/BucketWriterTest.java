package io.whorl.backup.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.internal.raw.RawBucket;
import io.whorl.support.Waits;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class BucketWriterTest {
    @Test
    void a_writer_that_keeps_existing_values_keeps_one_that_arrives_after_its_check() {
        try (Whorl node =
                Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start()) {
            Bucket<String, String> orders = node.bucket("orders", Codec.utf8(), Codec.utf8());
            // The writer reads the clock between its check and its put.
            InstantSource clock = () -> {
                orders.put("1", "paid");
                return Instant.EPOCH;
            };
            BucketWriter writer = new BucketWriter.ValueBucketWriter(
                    node,
                    RawBucket.withStoredKeys(node, "orders", orders.options()).values(),
                    orders.options(),
                    true,
                    clock);

            writer.write(List.of(new BackupEntry(
                    Codec.utf8().encode("1"), 0, List.of(Codec.utf8().encode("open")))));

            assertThat(orders.fetch("1").values()).containsExactly("paid");
        }
    }
}
