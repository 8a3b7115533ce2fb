package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.DotSetCodec;
import io.whorl.core.version.Record;
import io.whorl.testkit.simulation.world.SimulatedDisk;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The contexts that a replica stores for ranges of keys, decoded independently of the code that writes them. A record in
 * such a range has seen the range's context.
 */
final class StoredRanges {
    private static final byte FORMAT = 1;
    private static final byte TAG = 't';
    private static final int PREFIX_BYTES = 1 + 12 + 1;

    private final ReplicaHistory replica;
    private final byte[] prefix;
    private final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);

    /** Reads the ranges that are on the disk. */
    StoredRanges(SimulatedDisk disk, ReplicaHistory replica) {
        this.replica = replica;
        prefix = ByteBuffer.allocate(PREFIX_BYTES)
                .put(TAG)
                .put(StoredLayout.prefix(replica.id))
                .array();
        entries.putAll(disk.range(Space.META, prefix, StoredLayout.prefixEnd(prefix)));
    }

    /** Returns the replica of the range that a change stores or deletes, if any. */
    static Optional<ReplicaId> changedReplica(BatchOperation change) {
        byte[] key = null;
        if (change.space() == Space.META && change instanceof WriteBatch.PutEntry put) {
            key = put.key();
        } else if (change.space() == Space.META && change instanceof WriteBatch.DeleteEntry delete) {
            key = delete.key();
        }
        return key != null && key.length >= PREFIX_BYTES && key[0] == TAG
                ? Optional.of(StoredLayout.replica(Arrays.copyOfRange(key, 1, PREFIX_BYTES)))
                : Optional.empty();
    }

    /** Applies a change for which {@link #changedReplica} has returned this replica. */
    void apply(BatchOperation change) {
        if (change instanceof WriteBatch.PutEntry put) {
            entries.put(put.key(), put.value());
        } else if (change instanceof WriteBatch.DeleteEntry delete) {
            entries.remove(delete.key());
        }
    }

    /** Returns a stored record with the context of its range. An absent key stays absent. */
    Record complete(byte[] key, Record stored) {
        if (entries.isEmpty() || stored.isEmpty()) {
            return stored;
        }
        Map.Entry<byte[], byte[]> range = entries.floorEntry(ByteBuffer.allocate(prefix.length + key.length)
                .put(prefix)
                .put(key)
                .array());
        if (range == null) {
            return stored;
        }
        ByteReader in = new ByteReader(ChecksumEnvelope.open(FORMAT, range.getValue()));
        byte[] end = in.bytes();
        if (end.length > 0 && Arrays.compareUnsigned(key, end) >= 0) {
            return stored;
        }
        return new Record(stored.siblings(), replica.exact(stored.context()).join(replica.exact(DotSetCodec.read(in))));
    }
}
