package io.whorl.internal.index;

import io.whorl.core.message.CandidatePage;
import io.whorl.core.message.value.CandidateRange;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;

/**
 * Merges the candidates of all partitions into the order of a query. It is <em>blocked</em> when a partition has run out
 * of candidates but has more, because the next one may be that partition's.
 */
final class CandidateMerger {
    /** The limit of the entries that one refill requests from all its partitions together. */
    private static final int MAX_REFILL_ENTRIES = 16_384;

    private static final int MAX_REFILL_PARTITIONS = 256;
    private static final int REFILL_GROWTH = 4;

    private final Comparator<byte[]> order;
    private final PriorityQueue<PageCursor> cursors;

    /** How many partitions the next refill may ask. */
    private int refillPartitions = 1;

    /** The page that has run out; null unless the merger is blocked. */
    private CandidatePage blocking;

    /** An entry that a replica of the partition has listed. */
    record IndexCandidate(int partition, byte[] entry) {}

    /** A request for further candidates. The partitions are in ascending order. */
    record CandidateRefill(List<Integer> partitions, CandidateRange range) {}

    private static final class PageCursor {
        final CandidatePage page;
        int next;

        PageCursor(CandidatePage page) {
            this.page = page;
        }

        byte[] entry() {
            return page.entries().get(next);
        }
    }

    CandidateMerger(Comparator<byte[]> order) {
        this.order = order;
        this.cursors = new PriorityQueue<>(Comparator.comparing(PageCursor::entry, order));
    }

    /** Adds the first pages of all partitions, or the pages of a refill. No page is empty. */
    void add(List<CandidatePage> pages) {
        pages.forEach(page -> cursors.add(new PageCursor(page)));
        blocking = null;
    }

    boolean hasNext() {
        return blocking == null && !cursors.isEmpty();
    }

    IndexCandidate next() {
        PageCursor cursor = cursors.remove();
        IndexCandidate candidate = new IndexCandidate(cursor.page.partition(), cursor.entry());
        if (++cursor.next < cursor.page.entries().size()) {
            cursors.add(cursor);
        } else if (cursor.page.more()) {
            blocking = cursor.page;
        }
        return candidate;
    }

    boolean isBlocked() {
        return blocking != null;
    }

    boolean isExhausted() {
        return blocking == null && cursors.isEmpty();
    }

    /**
     * Returns the request that continues the blocking page, with twice as many entries. A merger that is blocked again and
     * again is skipping many candidates, and would need a round trip for each partition. So each refill includes more of
     * the partitions that will run out next. Their remaining candidates are dropped, and are listed again.
     */
    CandidateRefill refill(IndexQuery<?, ?> query) {
        int wanted = Math.min(CandidateRange.MAX_ENTRIES, 2 * blocking.entries().size());
        int few = Math.min(wanted, MAX_REFILL_ENTRIES / MAX_REFILL_PARTITIONS) / 2;
        Set<Integer> partitions = new TreeSet<>(List.of(blocking.partition()));
        cursors.stream()
                .filter(cursor -> cursor.page.more() && cursor.page.entries().size() - cursor.next <= few)
                .sorted(Comparator.comparing(cursor -> cursor.page.last(), order))
                .limit(refillPartitions - 1)
                .forEach(cursor -> partitions.add(cursor.page.partition()));
        cursors.removeIf(cursor -> partitions.contains(cursor.page.partition()));
        refillPartitions = Math.min(MAX_REFILL_PARTITIONS, REFILL_GROWTH * refillPartitions);
        return new CandidateRefill(
                List.copyOf(partitions),
                query.range(blocking.last(), Math.min(wanted, MAX_REFILL_ENTRIES / partitions.size())));
    }
}
