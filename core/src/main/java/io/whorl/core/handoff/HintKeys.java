package io.whorl.core.handoff;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The storage keys of hints: target, bucket, partition, key. All hints for one target form a key range, with a subrange
 * for each replica. The layout is described in docs/internals/storage-format.md.
 */
final class HintKeys {
    private static final int PREFIX_BYTES = Long.BYTES + Long.BYTES + Integer.BYTES;

    private HintKeys() {}

    static byte[] prefix(NodeId target, ReplicaId replica) {
        return put(ByteBuffer.allocate(PREFIX_BYTES), target, replica).array();
    }

    static byte[] hint(NodeId target, ReplicaId replica, byte[] key) {
        return put(ByteBuffer.allocate(PREFIX_BYTES + key.length), target, replica)
                .put(key)
                .array();
    }

    /** Returns true if the bytes are a well-formed storage key of a hint. */
    static boolean isHint(byte[] stored) {
        if (stored.length < PREFIX_BYTES) {
            return false;
        }
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        long target = bytes.getLong();
        long bucket = bytes.getLong();
        return target != 0 && bucket > 0 && bytes.getInt() >= 0;
    }

    static NodeId targetOf(byte[] stored) {
        return new NodeId(ByteBuffer.wrap(stored).getLong());
    }

    static ReplicaId replicaOf(byte[] stored) {
        ByteBuffer bytes = ByteBuffer.wrap(stored, Long.BYTES, Long.BYTES + Integer.BYTES);
        return new ReplicaId(bytes.getLong(), bytes.getInt());
    }

    static byte[] keyOf(byte[] stored) {
        return Arrays.copyOfRange(stored, PREFIX_BYTES, stored.length);
    }

    static byte[] withoutTarget(byte[] stored) {
        return Arrays.copyOfRange(stored, Long.BYTES, stored.length);
    }

    static byte[] withoutTarget(ReplicaId replica, byte[] key) {
        return ByteBuffer.allocate(PREFIX_BYTES - Long.BYTES + key.length)
                .putLong(replica.bucket())
                .putInt(replica.partition())
                .put(key)
                .array();
    }

    private static ByteBuffer put(ByteBuffer bytes, NodeId target, ReplicaId replica) {
        return bytes.putLong(target.value()).putLong(replica.bucket()).putInt(replica.partition());
    }
}
