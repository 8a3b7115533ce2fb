package io.whorl.backup.bucket;

import io.whorl.BucketOperations;
import io.whorl.api.BucketOptions;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The maximum value size that a node or a client accepts. Entries are checked against it in advance, so that a restore
 * or an import does not fail halfway.
 */
public record ValueLimit(int bytes, InstantSource clock) {
    /** Returns the limit for a bucket. Counters have none, because they are restored by adding to them. */
    public static ValueLimit of(BucketOperations cluster, BucketOptions options) {
        return new ValueLimit(options.counters() ? Integer.MAX_VALUE : cluster.maxValueSize(), cluster::clusterTime);
    }

    /**
     * Returns a message that says why the entry would be rejected and what to do, or empty if the entry fits or has
     * expired.
     */
    public Optional<String> rejectionReason(BackupEntry entry) {
        for (byte[] value : entry.values()) {
            if (value.length > bytes && !entry.hasExpired(clock)) {
                return Optional.of("a value has " + value.length + " bytes, but this node's maxValueSize is " + bytes
                        + ". Use a node or client with a larger limit, or the command line");
            }
        }
        return Optional.empty();
    }
}
