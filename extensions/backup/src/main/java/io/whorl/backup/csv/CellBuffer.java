package io.whorl.backup.csv;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects the bytes of a cell in chunks. After a stray quote, a cell grows until it reaches the length limit, and a
 * single array that doubles in size would need three times that much heap.
 */
public final class CellBuffer {
    private static final int CHUNK_BYTES = 1 << 16;

    private final List<byte[]> fullChunks = new ArrayList<>();
    private final byte[] currentChunk = new byte[CHUNK_BYTES];
    private int position;

    public void append(int next) {
        if (position == CHUNK_BYTES) {
            fullChunks.add(currentChunk.clone());
            position = 0;
        }
        currentChunk[position++] = (byte) next;
    }

    public int length() {
        return fullChunks.size() * CHUNK_BYTES + position;
    }

    /** Returns the collected bytes, and empties the buffer. */
    public byte[] take() {
        byte[] bytes = new byte[length()];
        for (int i = 0; i < fullChunks.size(); i++) {
            System.arraycopy(fullChunks.get(i), 0, bytes, i * CHUNK_BYTES, CHUNK_BYTES);
        }
        System.arraycopy(currentChunk, 0, bytes, bytes.length - position, position);
        fullChunks.clear();
        position = 0;
        return bytes;
    }
}
