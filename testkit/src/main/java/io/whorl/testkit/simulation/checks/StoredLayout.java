package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSetCodec;
import io.whorl.core.version.MalformedBytesException;
import io.whorl.core.version.Record;
import io.whorl.core.version.RecordCodec;
import io.whorl.core.version.RetiredIncarnations;
import io.whorl.testkit.simulation.world.SimulatedDisk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Decodes what nodes store, following docs/internals/storage-format.md. It is independent of the code that writes the
 * layout.
 */
public final class StoredLayout {
    private static final byte FORMAT = 1;
    private static final int REPLICA_BYTES = 12;
    private static final int TARGET_BYTES = 8;
    private static final byte CHECKPOINT = 's';
    private static final byte SECOND_CHECKPOINT = 'u';
    private static final byte HEALTH = 'd';
    private static final byte RETIREMENT = 'c';
    private static final byte[] CLUSTER_STATE = "cluster".getBytes(StandardCharsets.US_ASCII);
    /** The key of the entry that holds the disk positions that other members have reported. */
    public static final byte[] DISK_POSITIONS_KEY = "told".getBytes(StandardCharsets.US_ASCII);

    private StoredLayout() {}

    /** Returns the replica to which a key of the record or dot space belongs. */
    public static ReplicaId replica(byte[] stored) {
        return replica(stored, 0);
    }

    private static ReplicaId replica(byte[] stored, int offset) {
        ByteBuffer bytes = ByteBuffer.wrap(stored, offset, REPLICA_BYTES);
        return new ReplicaId(bytes.getLong(), bytes.getInt());
    }

    /** Returns the prefix of a replica's keys in the record and dot spaces. */
    static byte[] prefix(ReplicaId replica) {
        return ByteBuffer.allocate(REPLICA_BYTES)
                .putLong(replica.bucket())
                .putInt(replica.partition())
                .array();
    }

    static byte[] recordKey(ReplicaId replica, byte[] key) {
        return ByteBuffer.allocate(REPLICA_BYTES + key.length)
                .put(prefix(replica))
                .put(key)
                .array();
    }

    /** Returns the prefix of a replica's checkpoints in the meta space. */
    static byte[] checkpointPrefix(ReplicaId replica) {
        return ByteBuffer.allocate(1 + REPLICA_BYTES)
                .put(CHECKPOINT)
                .put(prefix(replica))
                .array();
    }

    /** The recovery phase of an unhealthy replica. The ordinals are stored on disk. */
    enum StoredRecoveryPhase {
        /** The replica has only fallen behind. */
        BEHIND,
        /**
         * The replica's records are being salvaged: unreadable ones are deleted, while the old seen-set is still in
         * place.
         */
        RECORDS,
        /** The replica's dot log is being filtered. */
        DOTS,
        /** The replica is being rebuilt from its peers, starting with a seen-set that matches the salvaged records. */
        REBUILDING
    }

    /** Returns the key of the meta entry that marks a replica as unhealthy. */
    static byte[] healthKey(ReplicaId replica) {
        return ByteBuffer.allocate(1 + REPLICA_BYTES)
                .put(HEALTH)
                .put(prefix(replica))
                .array();
    }

    static boolean isHealthKey(byte[] metaKey) {
        return metaKey.length == 1 + REPLICA_BYTES && metaKey[0] == HEALTH;
    }

    /**
     * A replica's state of actor retirement: the number of the last retirement that its seen-set includes, and the
     * number of the last freeze for which it has reported.
     */
    record StoredRetirement(long applied, long reported) {}

    /** Returns true if the meta key is that of the first copy of a replica's retirement state. */
    static boolean isRetirementKey(byte[] metaKey) {
        return metaKey.length == 1 + REPLICA_BYTES + 1 && metaKey[0] == RETIREMENT && metaKey[1 + REPLICA_BYTES] == 0;
    }

    static ReplicaId replicaOfRetirementKey(byte[] metaKey) {
        return replica(metaKey, 1);
    }

    static byte[] retirementKey(ReplicaId replica) {
        return ByteBuffer.allocate(1 + REPLICA_BYTES + 1)
                .put(RETIREMENT)
                .put(prefix(replica))
                .array();
    }

    static StoredRetirement retirement(byte[] stored) {
        if (stored == null) {
            return new StoredRetirement(0, 0);
        }
        ByteReader in = new ByteReader(ChecksumEnvelope.open(FORMAT, stored));
        return new StoredRetirement(in.varint(), in.varint());
    }

    /** Returns the disk position that the member has reported, or 0 if it has reported none. */
    public static long reportedPosition(byte[] stored, NodeId member) {
        if (stored != null) {
            ByteReader in = new ByteReader(ChecksumEnvelope.open(FORMAT, stored));
            while (in.remaining() > 0) {
                long id = in.i64();
                in.i64();
                long position = in.varint();
                if (id == member.value()) {
                    return position;
                }
            }
        }
        return 0;
    }

    /** Returns the retired incarnations if the meta entry is the cluster state, and empty otherwise. */
    static Optional<RetiredIncarnations> retiredIncarnations(byte[] metaKey, byte[] stored) {
        return Arrays.equals(metaKey, CLUSTER_STATE)
                ? Optional.of(ClusterStateCodec.decode(ChecksumEnvelope.open(FORMAT, stored))
                        .retirement()
                        .retired())
                : Optional.empty();
    }

    static ReplicaId replicaOfHealthKey(byte[] metaKey) {
        return replica(metaKey, 1);
    }

    static StoredRecoveryPhase recoveryPhase(byte[] stored) {
        return StoredRecoveryPhase.values()[new ByteReader(ChecksumEnvelope.open(FORMAT, stored)).u8()];
    }

    /** Returns the first key after all keys with the given prefix, or null if there is none. */
    static byte[] prefixEnd(byte[] prefix) {
        for (int i = prefix.length - 1; i >= 0; i--) {
            if (prefix[i] != (byte) 0xff) {
                byte[] next = Arrays.copyOf(prefix, i + 1);
                next[i]++;
                return next;
            }
        }
        return null;
    }

    static byte[] keyOfRecord(byte[] stored) {
        return Arrays.copyOfRange(stored, REPLICA_BYTES, stored.length);
    }

    static Dot dot(byte[] stored) {
        ByteBuffer bytes = ByteBuffer.wrap(stored, REPLICA_BYTES, stored.length - REPLICA_BYTES);
        long incarnation = bytes.getLong();
        int generation = bytes.getInt();
        ActorRole role = bytes.get() == 0 ? ActorRole.REPLICA : ActorRole.FALLBACK;
        return new Dot(new Actor(incarnation, generation, role), bytes.getLong());
    }

    static byte[] key(byte[] stored) {
        return ChecksumEnvelope.open(FORMAT, stored);
    }

    public static Record record(byte[] stored) {
        if (stored == null) {
            return Record.empty();
        }
        ByteReader in = new ByteReader(ChecksumEnvelope.open(FORMAT, stored));
        Record record = RecordCodec.read(in);
        in.expectEnd();
        return record;
    }

    /**
     * A hint as it is stored on disk.
     *
     * @param announced the events whose effects the record carries
     */
    record DecodedHint(NodeId target, ReplicaId replica, byte[] key, DotSet announced, Record record) {
        /** Returns the events of which this hint is a copy. */
        DotSet carried() {
            return announced.join(record.siblingDots());
        }

        boolean hasSameKeyAs(DecodedHint other) {
            return replica.equals(other.replica) && Arrays.equals(key, other.key);
        }
    }

    static DecodedHint hint(byte[] stored, byte[] value) {
        ByteReader in = new ByteReader(ChecksumEnvelope.open(FORMAT, value));
        in.varint();
        DotSet announced = DotSetCodec.read(in);
        Record record = RecordCodec.read(in);
        in.expectEnd();
        return new DecodedHint(
                new NodeId(ByteBuffer.wrap(stored).getLong()),
                replica(stored, TARGET_BYTES),
                Arrays.copyOfRange(stored, TARGET_BYTES + REPLICA_BYTES, stored.length),
                announced,
                record);
    }

    /** Decodes a hint, or returns empty if it is corrupt. */
    static Optional<DecodedHint> readableHint(byte[] stored, byte[] value) {
        try {
            return Optional.of(hint(stored, value));
        } catch (MalformedBytesException e) {
            return Optional.empty();
        }
    }

    /** Returns true if the meta key is that of the first copy of a seen-set checkpoint. */
    static boolean isCheckpoint(byte[] metaKey) {
        return metaKey.length == 1 + REPLICA_BYTES + 13 && metaKey[0] == CHECKPOINT;
    }

    /** Returns true if the meta key is that of either copy of a checkpoint. */
    public static boolean isCopyOfCheckpoint(byte[] metaKey) {
        return metaKey.length == 1 + REPLICA_BYTES + 13
                && (metaKey[0] == CHECKPOINT || metaKey[0] == SECOND_CHECKPOINT);
    }

    /** Returns the key of the checkpoint's other copy. */
    static byte[] otherCopy(byte[] metaKey) {
        byte[] other = metaKey.clone();
        other[0] = metaKey[0] == CHECKPOINT ? SECOND_CHECKPOINT : CHECKPOINT;
        return other;
    }

    /** Decodes a checkpoint, or returns empty if it is corrupt or missing. */
    static Optional<DotSet> readableDots(byte[] stored) {
        try {
            return stored == null ? Optional.empty() : Optional.of(dots(stored));
        } catch (MalformedBytesException e) {
            return Optional.empty();
        }
    }

    /** Returns the cluster state that the change stores, if any. */
    static Optional<ClusterState> state(BatchOperation change) {
        boolean isState = change instanceof WriteBatch.PutEntry put
                && put.space() == Space.META
                && Arrays.equals(put.key(), CLUSTER_STATE);
        return isState
                ? Optional.of(
                        ClusterStateCodec.decode(ChecksumEnvelope.open(FORMAT, ((WriteBatch.PutEntry) change).value())))
                : Optional.empty();
    }

    /** Returns the cluster state that is stored on the disk, if any. */
    static Optional<ClusterState> state(SimulatedDisk disk) {
        return Optional.ofNullable(disk.get(Space.META, CLUSTER_STATE))
                .map(stored -> ClusterStateCodec.decode(ChecksumEnvelope.open(FORMAT, stored)));
    }

    /** Returns the replica whose records the change erases entirely, if any. */
    static Optional<ReplicaId> erasedReplica(BatchOperation change) {
        boolean erasesAll = change instanceof WriteBatch.DeleteRange range
                && range.space() == Space.RECORDS
                && range.from().length == REPLICA_BYTES
                && Arrays.equals(range.to(), prefixEnd(range.from()));
        return erasesAll ? Optional.of(replica(((WriteBatch.DeleteRange) change).from())) : Optional.empty();
    }

    static ReplicaId replicaOfCheckpoint(byte[] metaKey) {
        return replica(metaKey, 1);
    }

    static DotSet dots(byte[] stored) {
        return DotSetCodec.decode(ChecksumEnvelope.open(FORMAT, stored));
    }
}
