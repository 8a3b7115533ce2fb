package io.whorl.internal.handle;

import io.whorl.api.AsyncScan;
import io.whorl.api.KeyPage;
import io.whorl.api.Page;
import io.whorl.api.RequestKind;
import io.whorl.api.Scan;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.state.ClusterState;
import io.whorl.internal.handle.PageFetcher.RawPage;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.PreparedOp;
import io.whorl.internal.request.RequestSender;
import io.whorl.internal.request.SingleRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An immutable scan of a bucket, which also backs the asynchronous form.
 *
 * @param decoder converts the siblings of a key to the scan's value
 * @param firstPartition the first partition
 * @param bounds the key range and the last partition
 * @param position where the scan resumes; null to start at the beginning
 * @param partitionPart the encoded partition part to which the scan is limited; null if it is not limited to one
 */
record ScanHandle<K, V>(
        BucketView<K, ?> view,
        EntryDecoder<V> decoder,
        int firstPartition,
        PageFetcher.ScanBounds bounds,
        PageFetcher.ScanPosition position,
        int limit,
        byte[] partitionPart)
        implements Scan<K, V> {
    private static final int MAX_PAGE_KEYS = 1_000;

    /** Converts the siblings of a key, of which there is at least one, to the scan's value. */
    interface EntryDecoder<V> {
        V of(byte[] key, ReadResult result);
    }

    static <K, V> ScanHandle<K, V> of(BucketView<K, V> view) {
        return of(view, (key, result) -> view.resolve(result).orElseThrow());
    }

    static <K, V> ScanHandle<K, V> of(BucketView<K, ?> view, EntryDecoder<V> decoder) {
        PageFetcher.ScanBounds everything = new PageFetcher.ScanBounds(new byte[0], null, partitions(view), false);
        return new ScanHandle<>(view, decoder, 0, everything, null, MAX_PAGE_KEYS, null);
    }

    private static int partitions(BucketView<?, ?> view) {
        return view.requests()
                .node()
                .state()
                .map(ClusterState::ring)
                .orElseThrow(view.requests()::closedException)
                .partitions();
    }

    @Override
    public ScanHandle<K, V> prefix(K keyPrefix) {
        byte[] prefix = view.encoding().prefix(keyPrefix);
        ScanHandle<K, V> narrower = view.definition().options().partitionKeys() ? of(prefix) : this;
        return narrower.within(prefix, PageFetcher.ScanBounds.after(prefix));
    }

    @Override
    public ScanHandle<K, V> from(K first) {
        byte[] key = view.encoding().prefix(first);
        return of(key).within(key, null);
    }

    @Override
    public ScanHandle<K, V> to(K end) {
        byte[] key = view.encoding().prefix(end);
        return of(key).within(new byte[0], key);
    }

    private ScanHandle<K, V> within(byte[] from, byte[] to) {
        return new ScanHandle<>(view, decoder, firstPartition, bounds.within(from, to), position, limit, partitionPart);
    }

    /** Limits the scan to the keys with the same partition part as this key. They are all in one partition. */
    private ScanHandle<K, V> of(byte[] key) {
        requireOrderedKeys("from() and to() need");
        byte[] keyPart = KeyList.partitionPart(key);
        if (partitionPart != null && !Arrays.equals(partitionPart, keyPart)) {
            throw new IllegalArgumentException("this scan is already limited to a different partition part");
        }
        int partition = KeyHash.partition(view.definition().hash(keyPart), partitions(view));
        int begin = Math.max(firstPartition, partition);
        PageFetcher.ScanBounds narrowed = bounds.endingAt(Math.min(bounds.end(), partition + 1));
        return new ScanHandle<>(
                view,
                decoder,
                begin,
                narrowed.within(keyPart, PageFetcher.ScanBounds.after(keyPart)),
                position,
                limit,
                keyPart);
    }

    private void requireOrderedKeys(String callsNeed) {
        if (!view.definition().options().partitionKeys()) {
            throw new IllegalArgumentException("bucket '" + view.definition().name() + "' has unordered keys: "
                    + callsNeed + " a bucket with keys of two parts");
        }
    }

    @Override
    public ScanHandle<K, V> descending() {
        requireOrderedKeys("descending() needs");
        PageFetcher.ScanBounds reversed = new PageFetcher.ScanBounds(bounds.from(), bounds.to(), bounds.end(), true);
        ScanHandle<K, V> scan =
                new ScanHandle<>(view, decoder, firstPartition, reversed, position, limit, partitionPart);
        scan.requireTokenDirection();
        return scan;
    }

    /** Checks what a later option could still have corrected, and is therefore checked only when the scan is read. */
    private void requireReadable() {
        if (bounds.descending() && (partitionPart == null || bounds.to() == null)) {
            throw new IllegalArgumentException("a descending scan of bucket '"
                    + view.definition().name() + "' must be limited to one partition key, because only those keys"
                    + " have an order; add prefix(CompositeKey.of(partitionKey))");
        }
        requireTokenDirection();
    }

    private void requireTokenDirection() {
        if (position != null && position.descending() != bounds.descending()) {
            throw new IllegalArgumentException(
                    position.descending()
                            ? "the token belongs to a descending scan, but this scan is ascending; add descending()"
                            : "the token belongs to an ascending scan, but this scan is descending");
        }
    }

    @Override
    public ScanHandle<K, V> limit(int keys) {
        if (keys < 1 || keys > MAX_PAGE_KEYS) {
            throw new IllegalArgumentException("a page has 1 to " + MAX_PAGE_KEYS + " keys, not " + keys);
        }
        return new ScanHandle<>(view, decoder, firstPartition, bounds, position, keys, partitionPart);
    }

    @Override
    public ScanHandle<K, V> after(String token) {
        PageFetcher.ScanPosition next = ScanToken.parse(token, view.cluster(), view.definition());
        if (next.partition() < firstPartition || next.partition() >= bounds.end()) {
            throw new IllegalArgumentException(
                    "the token belongs to another part of the scan; pass it to the part that returned it");
        }
        ScanHandle<K, V> resumed = at(next);
        if (bounds.descending()) {
            resumed.requireTokenDirection();
        }
        return resumed;
    }

    @Override
    public Page<K, V> page() {
        return pageOp().await();
    }

    private Op<Page<K, V>> pageOp() {
        return Op.counted(view.requests(), RequestKind.GET, () -> {
            PageDecoder<K> pages = pageDecoder();
            return fetch(limit, true, raw -> pages.entries(raw, decoder));
        });
    }

    @Override
    public KeyPage<K> keyPage() {
        return keyPageOp().await();
    }

    private Op<KeyPage<K>> keyPageOp() {
        return Op.counted(view.requests(), RequestKind.GET, () -> fetch(limit, false, pageDecoder()::keys));
    }

    private PageDecoder<K> pageDecoder() {
        return new PageDecoder<>(view, partitions(view), bounds.descending());
    }

    /** Returns the fetch of the next page without values and without decoding, for counting or deleting the keys. */
    Op<RawPage> rawKeyPage() {
        return Op.counted(view.requests(), RequestKind.GET, () -> fetch(MAX_PAGE_KEYS, false, Function.identity()));
    }

    private <R> PreparedOp<R> fetch(int keys, boolean values, Function<RawPage, R> decode) {
        PageFetcher.ScanPosition start = startPosition();
        RequestSender<RawPage> pager = (gateway, callback) ->
                new PageFetcher(view, bounds, start, keys, values, gateway, callback).fetchNextRound();
        return new SingleRequest<>(view.requests(), "scan", view.readNanos(), pager, decode);
    }

    private PageFetcher.ScanPosition startPosition() {
        requireReadable();
        return position == null ? bounds.start(firstPartition) : position;
    }

    /** Returns this scan, continued at a position. */
    ScanHandle<K, V> at(PageFetcher.ScanPosition next) {
        return new ScanHandle<>(view, decoder, firstPartition, bounds, next, limit, partitionPart);
    }

    @Override
    public Stream<Map.Entry<K, V>> stream() {
        requireReadable();
        return ScanSpliterator.stream(this);
    }

    @Override
    public Stream<K> keys() {
        requireReadable();
        return ScanSpliterator.keys(this);
    }

    @Override
    public long count() {
        long count = 0;
        Optional<PageFetcher.ScanPosition> next = Optional.of(startPosition());
        while (next.isPresent()) {
            RawPage raw = at(next.get()).rawKeyPage().await();
            count += raw.entries().size();
            next = raw.next();
        }
        return count;
    }

    @Override
    public List<Scan<K, V>> split(int parts) {
        if (parts < 1) {
            throw new IllegalArgumentException("a scan is split into at least one part, not " + parts);
        }
        PageFetcher.ScanPosition from = startPosition();
        int remaining = bounds.end() - from.partition();
        List<Scan<K, V>> split = new ArrayList<>();
        for (int i = 0; i < Math.min(parts, remaining); i++) {
            int begin = from.partition() + (int) ((long) remaining * i / Math.min(parts, remaining));
            int end = from.partition() + (int) ((long) remaining * (i + 1) / Math.min(parts, remaining));
            split.add(new ScanHandle<>(
                    view, decoder, begin, bounds.endingAt(end), i == 0 ? position : null, limit, partitionPart));
        }
        return split;
    }

    /** Returns the asynchronous form of this scan. */
    AsyncScan<K, V> async() {
        return new AsyncScanHandle<>(this);
    }

    private record AsyncScanHandle<K, V>(ScanHandle<K, V> scan) implements AsyncScan<K, V> {
        @Override
        public AsyncScan<K, V> prefix(K keyPrefix) {
            return scan.prefix(keyPrefix).async();
        }

        @Override
        public AsyncScan<K, V> from(K first) {
            return scan.from(first).async();
        }

        @Override
        public AsyncScan<K, V> to(K end) {
            return scan.to(end).async();
        }

        @Override
        public AsyncScan<K, V> descending() {
            return scan.descending().async();
        }

        @Override
        public AsyncScan<K, V> limit(int keys) {
            return scan.limit(keys).async();
        }

        @Override
        public AsyncScan<K, V> after(String token) {
            return scan.after(token).async();
        }

        @Override
        public CompletableFuture<Page<K, V>> page() {
            return scan.pageOp().start();
        }

        @Override
        public CompletableFuture<KeyPage<K>> keyPage() {
            return scan.keyPageOp().start();
        }

        @Override
        public CompletableFuture<Long> count() {
            return count(scan, 0);
        }

        private static <K, V> CompletableFuture<Long> count(ScanHandle<K, V> scan, long before) {
            return scan.rawKeyPage().start().thenCompose(raw -> {
                long count = before + raw.entries().size();
                return raw.next()
                        .map(next -> count(scan.at(next), count))
                        .orElseGet(() -> CompletableFuture.completedFuture(count));
            });
        }

        @Override
        public Scan<K, V> sync() {
            return scan;
        }
    }
}
