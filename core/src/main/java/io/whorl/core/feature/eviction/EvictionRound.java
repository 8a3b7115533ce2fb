package io.whorl.core.feature.eviction;

import io.whorl.core.store.index.SizeLedger.ListedKey;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Evicts the oldest keys of a bucket across all lanes of a node, in three steps:
 *
 * <ol>
 *   <li>Each lane lists as many of its oldest keys as would bring the node down to its target.
 *   <li>The lane that finishes last merges the lists, and selects the oldest keys of the node.
 *   <li>Each lane evicts its part of them, except for keys that were written meanwhile or are left to another node.
 * </ol>
 */
final class EvictionRound {
    /**
     * A lane's oldest keys, in order.
     *
     * @param all true if the lane has no other keys
     */
    record OldestKeys(List<Victim> victims, boolean all) {}

    private final BucketUsage usage;
    private final List<BucketShare> shares;
    private final long maxBytes;
    private final boolean forced;
    private final AtomicReferenceArray<OldestKeys> lists;
    private final AtomicInteger listing;
    private final AtomicInteger evicting;
    private final AtomicBoolean anyLeft = new AtomicBoolean();

    /** @param forced whether to evict from the partitions of other nodes too; see {@link BucketUsage} */
    EvictionRound(BucketUsage usage, List<BucketShare> shares, long maxBytes, boolean forced) {
        this.usage = usage;
        this.shares = shares;
        this.maxBytes = maxBytes;
        this.forced = forced;
        this.lists = new AtomicReferenceArray<>(shares.size());
        this.listing = new AtomicInteger(shares.size());
        this.evicting = new AtomicInteger(shares.size());
    }

    void begin() {
        for (int i = 0; i < shares.size(); i++) {
            int index = i;
            shares.get(i).afterSurveys(() -> list(index));
        }
    }

    private void list(int index) {
        lists.set(index, shares.get(index).listOldest(usage.bytes() - BucketUsage.targetBytes(maxBytes)));
        if (listing.decrementAndGet() == 0) {
            int[] selected = select();
            for (int i = 0; i < selected.length; i++) {
                BucketShare share = shares.get(i);
                List<Victim> victims = lists.get(i).victims().subList(0, selected[i]);
                share.execute(() -> evict(share, victims));
            }
        }
    }

    /** Returns for each lane how many of its listed keys are to be evicted. */
    private int[] select() {
        int[] selected = new int[shares.size()];
        long remaining = usage.bytes();
        boolean any = false;
        for (int lane = oldestLane(selected); lane >= 0; lane = oldestLane(selected)) {
            long size = next(lane, selected).bytes();
            if (remaining <= maxBytes && remaining - size < BucketUsage.targetBytes(maxBytes)) {
                break;
            }
            remaining -= size;
            selected[lane]++;
            any = true;
        }
        anyLeft.set(!any);
        return selected;
    }

    /** Returns the lane with the oldest key that is not selected yet, or -1 if that key does not exist or is unknown. */
    private int oldestLane(int[] selected) {
        int oldest = -1;
        for (int lane = 0; lane < selected.length; lane++) {
            OldestKeys keys = lists.get(lane);
            if (selected[lane] < keys.victims().size()) {
                oldest = oldest < 0 || next(lane, selected).compareTo(next(oldest, selected)) < 0 ? lane : oldest;
            } else if (!keys.all()) {
                return -1;
            }
        }
        return oldest;
    }

    private ListedKey next(int lane, int[] selected) {
        return lists.get(lane).victims().get(selected[lane]).listed();
    }

    private void evict(BucketShare share, List<Victim> victims) {
        if (!share.evict(victims, forced)) {
            anyLeft.set(true);
        }
        if (evicting.decrementAndGet() == 0) {
            usage.onRoundEnded(share, forced, !anyLeft.get());
        }
    }
}
