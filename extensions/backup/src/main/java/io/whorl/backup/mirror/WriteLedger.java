package io.whorl.backup.mirror;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CausalContext;
import io.whorl.api.Conflicts;
import io.whorl.api.Durability;
import io.whorl.api.KeyPage;
import io.whorl.api.Quorums;
import io.whorl.api.Scan;
import io.whorl.backup.bucket.BucketWriter;
import io.whorl.internal.raw.RawBucket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Records what mirrors have written to one bucket of the spare, with a {@link LedgerEntry} for each key. A value does
 * not show who wrote it, and a delete leaves nothing, so only this record tells a mirror's writes from an application's.
 *
 * <p>All ledgers share one bucket of the spare. An entry's key is 8 bytes of the hash of the bucket's name, followed by
 * 16 bytes of the hash of the key. The 8 bytes alone hold the key at which the mirror is blocked, if it is. Entries are
 * written with contexts, so a mirror that has lost its lock adds a sibling instead of replacing its successor's entry.
 */
final class WriteLedger {
    static final String BUCKET = "whorl-mirror-ledger";

    private static final BucketOptions OPTIONS = BucketOptions.builder()
            .conflicts(Conflicts.SIBLINGS)
            .quorums(Quorums.STRICT)
            .durability(Durability.FSYNC)
            .build();
    private static final int KEY_HASH_BYTES = 16;

    /** How long an entry outlasts its key, whose expiry was set by another clock and at another time. */
    private static final Duration GRACE = Duration.ofMinutes(10);

    /** Replaces {@link #GRACE} if a replica that is down may return with an unacknowledged write. */
    private static final Duration GRACE_WITH_STRAYS = Duration.ofDays(30);

    private final BucketOperations spare;
    private final Bucket<ByteBuffer, byte[]> entries;
    private final ByteBuffer prefix;

    record LedgerRead(LedgerEntry entry, CausalContext context) {}

    /** Opens the ledger of a bucket. Creates the ledgers' own bucket if it is missing. */
    WriteLedger(BucketOperations spare, String bucket) {
        if (!spare.buckets().containsKey(BUCKET)) {
            spare.createBucket(BUCKET, OPTIONS);
        }
        this.spare = spare;
        this.entries = RawBucket.withStoredKeys(spare, BUCKET, OPTIONS).values();
        this.prefix =
                ByteBuffer.allocate(Long.BYTES).putLong(0, Fingerprints.of(bucket.getBytes(StandardCharsets.UTF_8)));
    }

    private ByteBuffer entryKey(ByteBuffer key) {
        return ByteBuffer.allocate(Long.BYTES + KEY_HASH_BYTES)
                .put(prefix.array())
                .put(Fingerprints.sha256(key.array()), 0, KEY_HASH_BYTES)
                .flip();
    }

    CompletableFuture<LedgerRead> read(ByteBuffer key) {
        return entries.async()
                .fetch(entryKey(key))
                .thenApply(stored -> new LedgerRead(
                        stored.values().stream()
                                .map(LedgerEntry::decode)
                                .reduce(LedgerEntry::or)
                                .orElse(LedgerEntry.ABSENT),
                        stored.context()));
    }

    CompletableFuture<CausalContext> write(ByteBuffer key, LedgerEntry entry, CausalContext context) {
        if (entry.equals(LedgerEntry.ABSENT)) {
            return entries.async().delete(entryKey(key), context);
        }
        Duration timeToLive = (entry.strays().isEmpty() ? GRACE : GRACE_WITH_STRAYS)
                .plusMillis(Math.max(0, entry.expiry() - spare.clusterTime().toEpochMilli()));
        return (timeToLive.compareTo(BucketWriter.MAX_TIME_TO_LIVE) < 0 ? entries.expireAfter(timeToLive) : entries)
                .async()
                .put(entryKey(key), entry.encode(), context);
    }

    /** Returns the key at which a mirror has found a change that no mirror has made. */
    Optional<ByteBuffer> blockingKey() {
        return entries.get(prefix).map(ByteBuffer::wrap);
    }

    void block(ByteBuffer key) {
        entries.put(prefix, key.array());
    }

    void unblock() {
        entries.delete(prefix);
    }

    /** @param retry runs the deletion of one page, which returns the token of the next */
    void clear(Function<Supplier<Optional<String>>, Optional<String>> retry) {
        Scan<ByteBuffer, byte[]> all = entries.scan().prefix(prefix);
        Optional<String> next = Optional.empty();
        do {
            Scan<ByteBuffer, byte[]> rest = next.map(all::after).orElse(all);
            next = retry.apply(() -> {
                KeyPage<ByteBuffer> page = rest.keyPage();
                entries.deleteAll(page.keys());
                return page.next();
            });
        } while (next.isPresent());
    }
}
