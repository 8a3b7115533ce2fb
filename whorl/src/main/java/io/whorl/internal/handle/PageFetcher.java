package io.whorl.internal.handle;

import io.whorl.core.coordinate.read.QuorumScan;
import io.whorl.core.coordinate.read.QuorumScan.ScanRange;
import io.whorl.core.coordinate.read.QuorumScan.ScanResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.request.Gateway;
import io.whorl.core.request.KeyRequest.ScanRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.version.Sibling;
import io.whorl.internal.platform.Platform;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Fetches one page of a scan. It reads the partitions in order until the page is full, and doubles the number of
 * concurrent requests as long as the partitions return few keys. Its steps run one at a time, on whichever thread
 * delivers a response.
 *
 * <p>With composite keys, a page uses only one response per partition. A response is a consistent snapshot, so the page
 * never contains part of a batch. If deleted keys leave a response with fewer live keys than the page needs, the
 * fetcher discards it and repeats the request with a higher limit. If that is not possible, the page ends short.
 */
final class PageFetcher {
    private static final int MAX_CONCURRENT_PARTITIONS = 16;
    private static final int MAX_KEYS_PER_REQUEST = 16_000;
    /**
     * If expired or deleted keys filled a response, the next request asks for this many times more keys, so that
     * skipping them takes linear time.
     */
    private static final int GROWTH = 3;
    /**
     * A page is full at this many bytes of values, however few keys it has. A thousand large values might not fit in
     * the heap.
     */
    private static final long MAX_PAGE_BYTES = 4 << 20;

    private final BucketView<?, ?> view;
    private final ScanBounds bounds;
    private final int limit;
    private final boolean withValues;
    private final Gateway node;
    private final Callback<RawPage> callback;
    private final Platform platform;
    private final long deadline;
    private final long halfTime;
    private final List<QuorumScan.ScannedKey> entries = new ArrayList<>();
    private ScanPosition position;
    private long bytes;
    private int window = 1;
    /** The number of keys to request beyond what the page still needs. */
    private int extraKeys;

    /**
     * The position of a scan.
     *
     * @param from the next key to read in the partition; in a descending scan, the key below which the scan continues
     * @param isBehindKey true if the position is known to follow a key that the scan has read
     */
    record ScanPosition(int partition, byte[] from, boolean descending, boolean isBehindKey) {
        /** Returns the position at which a scan continues once it has read the key. */
        static ScanPosition behind(int partition, byte[] key, boolean descending) {
            return new ScanPosition(partition, descending ? key : Arrays.copyOf(key, key.length + 1), descending, true);
        }
    }

    /**
     * The key range and the last partition of a scan.
     *
     * @param from the first key in each partition, inclusive
     * @param to the last key, exclusive; null for no limit
     * @param end the last partition, exclusive
     * @param descending whether the scan starts at {@code to}; it then has only one partition
     */
    record ScanBounds(byte[] from, byte[] to, int end, boolean descending) {
        /** Returns the same bounds with another last partition. */
        ScanBounds endingAt(int partition) {
            return new ScanBounds(from, to, partition, descending);
        }

        /** Returns the position at which the scan enters a partition. */
        ScanPosition start(int partition) {
            return new ScanPosition(partition, descending ? to : from, descending, false);
        }

        /** Returns the part of the key range that lies beyond a position. */
        ScanBounds beyond(ScanPosition position) {
            return descending ? within(from, position.from) : within(position.from, to);
        }

        /** Returns the intersection with another key range. */
        ScanBounds within(byte[] first, byte[] last) {
            boolean earlier = last == null || (to != null && Arrays.compareUnsigned(to, last) < 0);
            return new ScanBounds(
                    Arrays.compareUnsigned(from, first) < 0 ? first : from, earlier ? to : last, end, descending);
        }

        /** Returns the smallest key that is greater than all keys with this prefix, or null if there is none. */
        static byte[] after(byte[] prefix) {
            for (int i = prefix.length - 1; i >= 0; i--) {
                if (prefix[i] != (byte) 0xff) {
                    byte[] next = Arrays.copyOf(prefix, i + 1);
                    next[i]++;
                    return next;
                }
            }
            return null;
        }
    }

    /** A page that has not been decoded. {@code next} is empty on the last page. */
    record RawPage(List<QuorumScan.ScannedKey> entries, Optional<ScanPosition> next) {}

    PageFetcher(
            BucketView<?, ?> view,
            ScanBounds bounds,
            ScanPosition position,
            int limit,
            boolean withValues,
            Gateway node,
            Callback<RawPage> callback) {
        this.view = view;
        this.bounds = bounds;
        this.position = position;
        this.limit = limit;
        this.withValues = withValues;
        this.node = node;
        this.callback = callback;
        this.platform = view.requests().platform();
        long now = platform.nanoTime();
        this.deadline = now + view.readNanos();
        this.halfTime = now + view.readNanos() / 2;
    }

    void fetchNextRound() {
        int count = Math.min(window, bounds.end - position.partition);
        if (count <= 0) {
            callback.onSuccess(new RawPage(entries, Optional.empty()));
            return;
        }
        PartitionRound round = new PartitionRound(count);
        for (int i = 0; i < count; i++) {
            round.request(i);
        }
    }

    /** One round of concurrent requests to consecutive partitions. */
    private final class PartitionRound {
        private final AtomicReferenceArray<ScanResult> responses;
        private final AtomicReference<Failure> failure = new AtomicReference<>();
        private final AtomicInteger pending;
        private final int maxKeys = Math.min(MAX_KEYS_PER_REQUEST, limit - entries.size() + extraKeys);

        PartitionRound(int count) {
            this.responses = new AtomicReferenceArray<>(count);
            this.pending = new AtomicInteger(count);
        }

        void request(int index) {
            ScanBounds keys = index == 0 ? bounds.beyond(position) : bounds;
            ScanRange range = new ScanRange(keys.from, keys.to, maxKeys, withValues, List.of(), bounds.descending);
            BucketDefinition bucket = view.definition();
            long nanos = Math.max(1, deadline - platform.nanoTime());
            node.submit(
                    bucket, new ScanRequest(position.partition + index, range), view.reading(nanos), new Callback<>() {
                        @Override
                        public void onSuccess(ScanResult response) {
                            responses.set(index, response);
                            onCompletion();
                        }

                        @Override
                        public void onFailure(Failure cause) {
                            failure.compareAndSet(null, cause);
                            onCompletion();
                        }

                        @Override
                        public boolean isAwaited() {
                            return callback.isAwaited();
                        }
                    });
        }

        private void onCompletion() {
            if (pending.decrementAndGet() > 0) {
                return;
            }
            if (failure.get() != null) {
                callback.onFailure(failure.get());
            } else {
                mergeResponses();
            }
        }

        private void mergeResponses() {
            int first = position.partition;
            for (int i = 0; i < responses.length(); i++) {
                ScanResult response = responses.get(i);
                int before = entries.size();
                for (QuorumScan.ScannedKey entry : response.entries()) {
                    if (!entry.result().siblings().isEmpty()) {
                        entries.add(entry);
                    }
                    if (entries.size() == limit) {
                        completePage(behind(first + i, entry.key()));
                        return;
                    }
                }
                if (response.upTo() != null && view.definition().options().partitionKeys()) {
                    boolean isTruncated = response.entries().size() < maxKeys || maxKeys >= MAX_KEYS_PER_REQUEST;
                    if (isTruncated || halfTime - platform.nanoTime() < 0) {
                        completePage(behind(first + i, response.upTo()));
                        return;
                    }
                    entries.subList(before, entries.size()).clear();
                    extraKeys = GROWTH * maxKeys;
                    continueAt(i == 0 ? position : bounds.start(first + i), 1);
                    return;
                }
                boolean reachedLimit =
                        response.upTo() != null && response.entries().size() >= maxKeys;
                extraKeys = reachedLimit ? GROWTH * maxKeys : 0;
                bytes += bytes(response);
                if (response.upTo() != null) {
                    continueAt(behind(first + i, response.upTo()), 1);
                    return;
                }
            }
            continueAt(bounds.start(first + responses.length()), Math.min(MAX_CONCURRENT_PARTITIONS, 2 * window));
        }
    }

    private void continueAt(ScanPosition next, int concurrency) {
        if (next.partition < bounds.end && (bytes >= MAX_PAGE_BYTES || halfTime - platform.nanoTime() < 0)) {
            // If time is running out, a short page is better than a timeout.
            completePage(next);
            return;
        }
        position = next;
        window = concurrency;
        fetchNextRound();
    }

    private void completePage(ScanPosition next) {
        callback.onSuccess(new RawPage(entries, Optional.of(next)));
    }

    private ScanPosition behind(int partition, byte[] key) {
        return ScanPosition.behind(partition, key, bounds.descending);
    }

    private static long bytes(ScanResult response) {
        long bytes = 0;
        for (QuorumScan.ScannedKey entry : response.entries()) {
            for (Sibling sibling : entry.result().siblings()) {
                bytes += sibling.isWithheld() ? 0 : sibling.value().length;
            }
        }
        return bytes;
    }
}
