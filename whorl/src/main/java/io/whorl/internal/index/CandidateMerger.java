package io.whorl.internal.index;

import io.whorl.core.message.CandidatePage;
import io.whorl.core.message.CandidateRange;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Merges the candidates of all partitions into the order of a query. It is <em>blocked</em> when a partition has run out
 * of candidates but has more, because the next one may be that partition's.
 */
final class CandidateMerger {
    private final PriorityQueue<PageCursor> cursors;

    /** The page that has run out; null unless the merger is blocked. */
    private CandidatePage blocking;

    /** An entry that a replica of the partition has listed. */
    record IndexCandidate(int partition, byte[] entry) {}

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
        this.cursors = new PriorityQueue<>(Comparator.comparing(PageCursor::entry, order));
    }

    /** Adds the first pages of all partitions, or the next page of the blocking one. No page is empty. */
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

    int blockingPartition() {
        return blocking.partition();
    }

    /** Returns the range that continues the blocking page, with twice as many entries. */
    CandidateRange continuation(IndexQuery<?, ?> query) {
        return query.range(
                blocking.last(),
                Math.min(CandidateRange.MAX_ENTRIES, 2 * blocking.entries().size()));
    }
}
