package io.whorl.internal.index;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.read.QuorumScan.ScanRange;
import io.whorl.core.coordinate.read.QuorumScan.ScanResult;
import io.whorl.core.coordinate.read.QuorumScan.ScannedKey;
import io.whorl.core.field.TermCodec;
import io.whorl.core.message.Callback;
import io.whorl.core.message.CandidateRange;
import io.whorl.core.request.Gateway;
import io.whorl.core.request.KeyRequest.ScanRequest;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import io.whorl.internal.index.CandidateMerger.IndexCandidate;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.RequestSender;
import io.whorl.internal.scan.ConcurrentRequests;
import io.whorl.internal.scan.ScanHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;

/**
 * Fetches one page of a query. Its steps run one at a time, on whichever thread delivers a response.
 *
 * <ol>
 *   <li>It asks all partitions for their first few candidates, and merges them. A partition that runs out is asked again.
 *   <li>It selects the next candidates, as many as the page is likely to need, and reads their keys from a quorum, with
 *       one request for each partition.
 *   <li>It keeps a candidate only if the values that it has read put the key at exactly that entry. This removes the
 *       candidates of stale replicas and of expired values, and all but the first of a key's terms.
 * </ol>
 */
final class IndexPageFetcher {
    /** A page ends once this many bytes of values have been read, or twice as many while candidates are selected. */
    private static final long MAX_PAGE_BYTES = 4 << 20;

    private static final int MAX_CONCURRENT_PARTITIONS = 32;

    /** The number of candidates that are selected before anything is known about the size of the values. */
    private static final int FIRST_SELECTION = 32;

    private static final CheckedKey ABSENT = new CheckedKey(new ReadResult(List.of(), DotSet.empty()), null);

    /** A key that matches the query, and the entry that determines its place. */
    record IndexMatch(byte[] entry, byte[] key, ReadResult result) {}

    /** @param last the entry behind which the query continues; empty on the last page */
    record MatchPage(List<IndexMatch> matches, Optional<byte[]> last) {}

    private record SelectedKey(IndexCandidate candidate, ByteKey key) {}

    /** @param firstEntry see {@link IndexQuery#firstEntry} */
    private record CheckedKey(ReadResult result, byte[] firstEntry) {}

    private final IndexQuery<?, ?> query;
    private final byte[] behind;
    private final int limit;
    private final Gateway gateway;
    private final Callback<MatchPage> callback;
    private final Platform platform;
    private final long deadline;
    private final long halfTime;
    private final CandidateMerger merger;
    private final Queue<SelectedKey> selected = new ArrayDeque<>();
    private final Map<ByteKey, CheckedKey> checked = new HashMap<>();
    private final List<IndexMatch> matches = new ArrayList<>();
    private int mismatches;
    private long readBytes;

    /** The last candidate that was kept or ruled out; null if there is none yet. */
    private byte[] last;

    /**
     * The page's timeout starts now.
     *
     * @param behind the entry behind which the page begins; null for the first page
     */
    IndexPageFetcher(IndexQuery<?, ?> query, byte[] behind, int limit, Gateway gateway, Callback<MatchPage> callback) {
        this.query = query;
        this.behind = behind;
        this.limit = limit;
        this.gateway = gateway;
        this.callback = callback;
        this.platform = query.view().requests().platform();
        long now = platform.nanoTime();
        this.deadline = now + query.view().readNanos();
        this.halfTime = now + query.view().readNanos() / 2;
        this.merger = new CandidateMerger(query::compare);
    }

    /** Asks each partition for 2.5 times its share of the page, which few of them exceed. */
    void start() {
        int maxEntries = Math.min(limit, 2 + 5 * limit / (2 * query.partitions().size()));
        fetchCandidates(query.partitions(), query.range(behind, maxEntries));
    }

    private void fetchCandidates(List<Integer> partitions, CandidateRange range) {
        ConcurrentRequests.send(
                List.of(query.request(partitions, range, remainingNanos())), gateway, callback, pages -> {
                    merger.add(pages.get(0));
                    select();
                });
    }

    private long remainingNanos() {
        return Math.max(1, deadline - platform.nanoTime());
    }

    private void select() {
        int wanted = selectionSize();
        while (selected.size() < wanted && merger.hasNext()) {
            IndexCandidate candidate = merger.next();
            selected.add(new SelectedKey(candidate, new ByteKey(TermCodec.keyOf(candidate.entry()))));
        }
        if (merger.isBlocked() && selected.size() < wanted && (selected.isEmpty() || !isLate())) {
            fetchCandidates(List.of(merger.blockingPartition()), merger.continuation(query));
        } else {
            proceed();
        }
    }

    /** The selection grows with the mismatches, so that skipping many expired values takes few rounds. */
    private int selectionSize() {
        long wanted = Math.min(ScanHandle.MAX_PAGE_KEYS, Math.max(limit - matches.size(), mismatches));
        long fitting = checked.isEmpty()
                ? FIRST_SELECTION
                : 1 + (MAX_PAGE_BYTES - readBytes) * checked.size() / Math.max(1, readBytes);
        return (int) Math.max(1, Math.min(wanted, fitting));
    }

    private void proceed() {
        while (matches.size() < limit
                && !selected.isEmpty()
                && checked.containsKey(selected.peek().key())) {
            judge(selected.remove());
        }
        boolean isLarge = readBytes >= (selected.isEmpty() ? MAX_PAGE_BYTES : 2 * MAX_PAGE_BYTES);
        if (selected.isEmpty() && merger.isExhausted()) {
            callback.onSuccess(new MatchPage(matches, Optional.empty()));
        } else if (matches.size() == limit || (last != null && (isLarge || isLate()))) {
            callback.onSuccess(new MatchPage(matches, Optional.of(last)));
        } else if (selected.isEmpty()) {
            select();
        } else {
            read(unreadKeys(isLarge ? 1 : selected.size()));
        }
    }

    /** Returns true once half of the timeout has passed. From then on, a short page is better than a timeout. */
    private boolean isLate() {
        return halfTime - platform.nanoTime() < 0;
    }

    private void judge(SelectedKey candidate) {
        CheckedKey key = checked.get(candidate.key());
        last = candidate.candidate().entry();
        boolean isMatch = Arrays.equals(key.firstEntry(), last);
        PlantedBugs bugs = query.view().requests().bugs();
        if (bugs.has(PlantedBug.CANDIDATE_UNCHECKED)) {
            isMatch |= key.firstEntry() == null && !key.result().siblings().isEmpty();
        }
        if (isMatch) {
            matches.add(new IndexMatch(last, candidate.key().bytes(), key.result()));
        } else {
            mismatches++;
        }
    }

    // ---- reading the keys

    /** Returns the unread keys among the first selected ones, of the partitions that come first. */
    private Map<Integer, Set<ByteKey>> unreadKeys(int maxCandidates) {
        Map<Integer, Set<ByteKey>> byPartition = new LinkedHashMap<>();
        selected.stream().limit(maxCandidates).forEach(next -> {
            int partition = next.candidate().partition();
            if ((byPartition.size() < MAX_CONCURRENT_PARTITIONS || byPartition.containsKey(partition))
                    && !checked.containsKey(next.key())) {
                byPartition.computeIfAbsent(partition, first -> new TreeSet<>()).add(next.key());
            }
        });
        return byPartition;
    }

    private void read(Map<Integer, Set<ByteKey>> byPartition) {
        long timeoutNanos = remainingNanos();
        List<RequestSender<ScanResult>> requests = new ArrayList<>();
        byPartition.forEach((partition, keys) -> {
            ScanRequest request = new ScanRequest(
                    partition, ScanRange.of(keys.stream().map(ByteKey::bytes).toList()));
            requests.add((node, reply) ->
                    query.view().submit(node, request, query.view().reading(timeoutNanos), reply));
        });
        ConcurrentRequests.send(requests, gateway, callback, responses -> {
            int index = 0;
            for (Set<ByteKey> keys : byPartition.values()) {
                add(keys, responses.get(index++));
            }
            proceed();
        });
    }

    /** A response with large values may end early. The keys behind its end stay unread. */
    private void add(Set<ByteKey> keys, ScanResult response) {
        for (ScannedKey entry : response.entries()) {
            checked.put(
                    new ByteKey(entry.key()),
                    new CheckedKey(entry.result(), query.firstEntry(entry.key(), entry.result())));
            entry.result().siblings().forEach(sibling -> readBytes += sibling.value().length);
        }
        for (ByteKey key : keys) {
            if (response.upTo() == null || Arrays.compareUnsigned(key.bytes(), response.upTo()) <= 0) {
                checked.putIfAbsent(key, ABSENT);
            }
        }
    }
}
