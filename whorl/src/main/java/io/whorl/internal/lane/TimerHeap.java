package io.whorl.internal.lane;

import java.util.Arrays;

/**
 * The timers of one lane, ordered by due time. Accessed only by the lane's current owner.
 *
 * <p>This is a binary heap whose entries store their index, so that cancelling removes an entry in O(log n). Most
 * timers are request deadlines, which are nearly always cancelled, and would otherwise pile up for a whole request
 * timeout. A new deadline is nearly always the latest so far, so adding it takes one step.
 */
final class TimerHeap {
    private static final int NOT_IN_HEAP = -1;

    /** One timer. */
    static class HeapEntry {
        private final long due;
        private final Runnable task;
        private int heapIndex = NOT_IN_HEAP;

        /** Creates a timer that is due at the given {@link System#nanoTime}. */
        HeapEntry(long due, Runnable task) {
            this.due = due;
            this.task = task;
        }

        /** Returns the task to run. */
        Runnable task() {
            return task;
        }
    }

    private HeapEntry[] entries = new HeapEntry[16];
    private int size;

    /** Adds a timer that is not in a heap yet. */
    void add(HeapEntry entry) {
        if (size == entries.length) {
            entries = Arrays.copyOf(entries, size * 2);
        }
        siftUp(size++, entry);
    }

    /** Removes a timer if it is in the heap. */
    void remove(HeapEntry entry) {
        int hole = entry.heapIndex;
        if (hole == NOT_IN_HEAP) {
            return;
        }
        entry.heapIndex = NOT_IN_HEAP;
        HeapEntry last = entries[--size];
        entries[size] = null;
        if (last != entry) {
            siftUp(hole, last);
            if (last.heapIndex == hole) {
                siftDown(hole, last);
            }
        }
    }

    /** Removes and returns the earliest timer if it is due at {@code now}; otherwise returns null. */
    HeapEntry poll(long now) {
        if (size == 0 || entries[0].due - now > 0) {
            return null;
        }
        HeapEntry first = entries[0];
        remove(first);
        return first;
    }

    /**
     * Returns the nanoseconds from {@code now} until the earliest timer is due: 0 or less if it is already due, and one
     * day if there is no timer.
     */
    long untilNext(long now) {
        return size == 0 ? 86_400_000_000_000L : entries[0].due - now;
    }

    int size() {
        return size;
    }

    private void siftUp(int hole, HeapEntry entry) {
        int index = hole;
        while (index > 0) {
            int parent = (index - 1) >>> 1;
            if (entries[parent].due - entry.due <= 0) {
                break;
            }
            place(index, entries[parent]);
            index = parent;
        }
        place(index, entry);
    }

    private void siftDown(int hole, HeapEntry entry) {
        int index = hole;
        while (2 * index + 1 < size) {
            int child = 2 * index + 1;
            if (child + 1 < size && entries[child + 1].due - entries[child].due < 0) {
                child++;
            }
            if (entry.due - entries[child].due <= 0) {
                break;
            }
            place(index, entries[child]);
            index = child;
        }
        place(index, entry);
    }

    private void place(int index, HeapEntry entry) {
        entries[index] = entry;
        entry.heapIndex = index;
    }
}
