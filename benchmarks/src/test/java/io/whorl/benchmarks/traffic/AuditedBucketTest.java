package io.whorl.benchmarks.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import org.junit.jupiter.api.Test;

class AuditedBucketTest {
    private static final int KEYS = 20;
    private static final int VALUE_BYTES = 16;

    @Test
    void finds_keys_that_are_missing_or_older_than_their_last_acknowledged_write() {
        try (Whorl node = Whorl.builder().start()) {
            AuditedBucket bucket = new AuditedBucket(node, KEYS, VALUE_BYTES);
            BulkWriter.write(0, KEYS - 1, VALUE_BYTES, bucket::insert);
            assertThat(bucket.lostKeys()).isEqualTo(1);

            bucket.put(KEYS - 1);
            bucket.overwrite(0, 2);
            assertThat(bucket.lostKeys()).isZero();

            new AuditedBucket(node, KEYS, VALUE_BYTES).insert(0, KEYS);
            assertThat(bucket.lostKeys()).isEqualTo(3);
        }
    }
}
