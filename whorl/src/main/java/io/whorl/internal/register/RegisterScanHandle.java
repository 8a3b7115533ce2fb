package io.whorl.internal.register;

import io.whorl.api.CodecException;
import io.whorl.api.Held;
import io.whorl.api.KeyPage;
import io.whorl.api.Page;
import io.whorl.api.RequestKind;
import io.whorl.api.Scan;
import io.whorl.core.register.RegisterPage.ScannedRegister;
import io.whorl.internal.handle.ScanSpliterator;
import io.whorl.internal.handle.ScanToken;
import io.whorl.internal.handle.ScanToken.RegisterScanPosition;
import io.whorl.internal.register.RegisterPageFetcher.RawRegisterPage;
import io.whorl.internal.request.Encoding;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.RequestSender;
import io.whorl.internal.request.SingleRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An immutable scan of a bucket of registers, which also backs the asynchronous form.
 *
 * @param keyPrefix the bytes with which every key starts
 * @param firstPartition the first partition
 * @param endPartition the last partition, exclusive
 * @param position where the scan starts or resumes
 * @param limit the maximum number of registers per page
 */
record RegisterScanHandle<K, V>(
        RegisterOps<K, V> ops,
        byte[] keyPrefix,
        int firstPartition,
        int endPartition,
        RegisterScanPosition position,
        int limit)
        implements Scan<K, Held<V>> {
    private static final int MAX_PAGE_KEYS = 1_000;

    /** Returns a scan of all registers. */
    static <K, V> RegisterScanHandle<K, V> of(RegisterOps<K, V> ops) {
        return new RegisterScanHandle<>(ops, new byte[0], 0, ops.partitions(), startOf(0), MAX_PAGE_KEYS);
    }

    private static RegisterScanPosition startOf(int partition) {
        return new RegisterScanPosition(partition, new byte[0]);
    }

    @Override
    public RegisterScanHandle<K, V> prefix(K prefix) {
        byte[] bytes = ops.encoding().prefix(prefix);
        int common = Math.min(bytes.length, keyPrefix.length);
        boolean matchesNothing =
                bytes.length > Encoding.MAX_KEY_SIZE || !Arrays.equals(bytes, 0, common, keyPrefix, 0, common);
        return new RegisterScanHandle<>(
                ops,
                bytes.length > keyPrefix.length ? bytes : keyPrefix,
                firstPartition,
                matchesNothing ? firstPartition : endPartition,
                position,
                limit);
    }

    @Override
    public RegisterScanHandle<K, V> from(K first) {
        throw unordered("from()");
    }

    @Override
    public RegisterScanHandle<K, V> to(K end) {
        throw unordered("to()");
    }

    @Override
    public RegisterScanHandle<K, V> descending() {
        throw unordered("descending()");
    }

    private IllegalArgumentException unordered(String method) {
        return new IllegalArgumentException("bucket '" + ops.bucket().name() + "' holds registers, whose keys are"
                + " unordered, so its scans do not support " + method + "; use prefix(), or sort the results");
    }

    @Override
    public RegisterScanHandle<K, V> limit(int keys) {
        if (keys < 1 || keys > MAX_PAGE_KEYS) {
            throw new IllegalArgumentException("a page has 1 to " + MAX_PAGE_KEYS + " keys, not " + keys);
        }
        return new RegisterScanHandle<>(ops, keyPrefix, firstPartition, endPartition, position, keys);
    }

    @Override
    public RegisterScanHandle<K, V> after(String token) {
        RegisterScanPosition next = ScanToken.parseRegisters(token, cluster(), ops.bucket());
        if (next.partition() < firstPartition || next.partition() >= endPartition) {
            throw new IllegalArgumentException(
                    "the token belongs to another part of the scan; pass it to the part that returned it");
        }
        return at(next);
    }

    /** Returns this scan, continued at a position. */
    RegisterScanHandle<K, V> at(RegisterScanPosition next) {
        return new RegisterScanHandle<>(ops, keyPrefix, firstPartition, endPartition, next, limit);
    }

    @Override
    public Page<K, Held<V>> page() {
        return pageOp().await();
    }

    @Override
    public KeyPage<K> keyPage() {
        return keyPageOp().await();
    }

    Op<Page<K, Held<V>>> pageOp() {
        return fetch(limit, true, raw -> decode(raw, this::entry, Page::new));
    }

    Op<KeyPage<K>> keyPageOp() {
        return fetch(limit, false, raw -> decode(raw, this::key, KeyPage::new));
    }

    /** Returns an operation that fetches the next page without values or decoding, for counting the registers. */
    Op<RawRegisterPage> rawKeyPageOp() {
        return fetch(MAX_PAGE_KEYS, false, Function.identity());
    }

    private <R> Op<R> fetch(int keys, boolean values, Function<RawRegisterPage, R> decode) {
        RequestSender<RawRegisterPage> pager =
                (gateway, callback) -> new RegisterPageFetcher(this, keys, values, gateway, callback).begin();
        return Op.counted(
                ops.requests(),
                RequestKind.GET,
                () -> new SingleRequest<>(ops.requests(), "scan", ops.timeoutNanos(), pager, decode));
    }

    private K key(ScannedRegister register) {
        return ops.encoding().decodeKey(register.key());
    }

    private Map.Entry<K, Held<V>> entry(ScannedRegister register) {
        return Map.entry(key(register), new Held<>(ops.encoding().decode(register.value()), register.version()));
    }

    /** A page ends before a register that cannot be decoded, and the page that begins with that register fails. */
    private <T, P> P decode(
            RawRegisterPage raw,
            Function<ScannedRegister, T> decoder,
            BiFunction<List<T>, Optional<String>, P> toPage) {
        List<T> decoded = new ArrayList<>(raw.registers().size());
        for (ScannedRegister register : raw.registers()) {
            try {
                decoded.add(decoder.apply(register));
            } catch (CodecException e) {
                if (decoded.isEmpty()) {
                    throw ops.encoding()
                            .undecodableEntry(ops.bucket().name(), register.key(), tokenBehind(register), e);
                }
                return toPage.apply(
                        decoded, Optional.of(tokenBehind(raw.registers().get(decoded.size() - 1))));
            }
        }
        return toPage.apply(decoded, raw.next().map(this::token));
    }

    private String tokenBehind(ScannedRegister register) {
        return token(new RegisterScanPosition(ops.partition(register.key()), register.key()));
    }

    private String token(RegisterScanPosition next) {
        return ScanToken.ofRegisters(cluster(), ops.bucket(), next);
    }

    private long cluster() {
        return ops.requests()
                .node()
                .state()
                .orElseThrow(ops.requests()::closedException)
                .id()
                .value();
    }

    @Override
    public Stream<Map.Entry<K, Held<V>>> stream() {
        return ScanSpliterator.stream(this);
    }

    @Override
    public Stream<K> keys() {
        return ScanSpliterator.keys(this);
    }

    @Override
    public long count() {
        long count = 0;
        for (Optional<RegisterScanPosition> next = Optional.of(position); next.isPresent(); ) {
            RawRegisterPage raw = at(next.get()).rawKeyPageOp().await();
            count += raw.registers().size();
            next = raw.next();
        }
        return count;
    }

    @Override
    public List<Scan<K, Held<V>>> split(int parts) {
        if (parts < 1) {
            throw new IllegalArgumentException("a scan is split into at least one part, not " + parts);
        }
        long remaining = endPartition - position.partition();
        long count = Math.min(parts, remaining);
        List<Scan<K, Held<V>>> split = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int begin = position.partition() + (int) (remaining * i / count);
            int end = position.partition() + (int) (remaining * (i + 1) / count);
            split.add(new RegisterScanHandle<>(ops, keyPrefix, begin, end, i == 0 ? position : startOf(begin), limit));
        }
        return split;
    }

    /** Leaves out the keys, which must not appear in logs. */
    @Override
    public String toString() {
        return "Scan[" + ops.bucket().name() + "]";
    }
}
