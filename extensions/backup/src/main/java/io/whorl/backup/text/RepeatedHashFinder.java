package io.whorl.backup.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Finds the hashes that were added more than once, with an external merge sort. A hash table of a few million keys
 * would not fit in a small heap.
 */
public final class RepeatedHashFinder implements AutoCloseable {
    private static final int RUN_LENGTH = 1 << 19;
    private static final int BLOCK_BYTES = 1 << 12;
    private static final int MAX_RESULTS = 50_000;

    private final ScratchFile sortedRuns = new ScratchFile();
    private final Set<Long> repeated = new HashSet<>();
    private final int runLength;
    private long[] run = new long[16];
    private int size;

    public RepeatedHashFinder() {
        this(RUN_LENGTH);
    }

    RepeatedHashFinder(int runLength) {
        this.runLength = runLength;
    }

    public void add(long hash) throws IOException {
        if (size == runLength) {
            writeRun();
        } else if (size == run.length) {
            run = Arrays.copyOf(run, 2 * size);
        }
        run[size++] = hash;
    }

    /** Returns the repeated hashes, or 50,000 of them if there are more. No hash may be added afterwards. */
    public Set<Long> finish() throws IOException {
        if (sortedRuns.size() == 0) {
            Arrays.sort(run, 0, size);
            for (int i = 1; i < size; i++) {
                compare(run[i - 1], run[i]);
            }
        } else {
            writeRun();
            mergeRuns();
        }
        return repeated;
    }

    private void compare(long previous, long hash) {
        if (previous == hash && repeated.size() < MAX_RESULTS) {
            repeated.add(hash);
        }
    }

    private void writeRun() throws IOException {
        Arrays.sort(run, 0, size);
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        for (int i = 0; i < size; i++) {
            block.putLong(run[i]);
            if (!block.hasRemaining() || i == size - 1) {
                sortedRuns.append(block.flip());
                block.clear();
            }
        }
        size = 0;
    }

    private void mergeRuns() throws IOException {
        PriorityQueue<RunCursor> cursors = new PriorityQueue<>(Comparator.comparingLong(cursor -> cursor.hash));
        long runBytes = (long) runLength * Long.BYTES;
        for (long start = 0; start < sortedRuns.size(); start += runBytes) {
            RunCursor cursor = new RunCursor(start, Math.min(start + runBytes, sortedRuns.size()));
            cursor.advance();
            cursors.add(cursor);
        }
        while (!cursors.isEmpty()) {
            RunCursor lowest = cursors.remove();
            long hash = lowest.hash;
            if (lowest.advance()) {
                cursors.add(lowest);
            }
            if (!cursors.isEmpty()) {
                compare(hash, cursors.element().hash);
            }
        }
    }

    /** Reads one sorted run. */
    private final class RunCursor {
        private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).limit(0);
        private final long end;
        private long position;
        private long hash;

        RunCursor(long start, long end) {
            this.position = start;
            this.end = end;
        }

        /** Moves to the next hash, and returns false at the end of the run. */
        boolean advance() throws IOException {
            if (!block.hasRemaining()) {
                if (position == end) {
                    return false;
                }
                position += sortedRuns.read(block.clear().limit((int) Math.min(BLOCK_BYTES, end - position)), position);
                block.flip();
            }
            hash = block.getLong();
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        sortedRuns.close();
    }
}
