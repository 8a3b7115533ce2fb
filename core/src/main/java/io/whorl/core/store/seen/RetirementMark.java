package io.whorl.core.store.seen;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.MalformedBytesException;
import java.util.Optional;

/**
 * A replica's persistent state for actor retirement. Like the checkpoint of the seen-set, it is stored twice.
 *
 * @param retired the number of the retirement up to which the seen-set covers all retired actors, or 0 for none
 * @param reported the newest freeze for which this replica has reported its seen-set. If that freeze becomes a
 *     retirement, the replica adopts it
 */
public record RetirementMark(long retired, long reported) {
    /** The mark of a replica that has not taken part in any retirement. */
    public static final RetirementMark NONE = new RetirementMark(0, 0);

    private static final byte FORMAT = 1;

    public RetirementMark withRetired(long number) {
        return new RetirementMark(number, reported);
    }

    public RetirementMark withReported(long number) {
        return new RetirementMark(retired, number);
    }

    public void write(ReplicaId replica, WriteBatch batch) {
        byte[] sealed = ChecksumEnvelope.seal(
                FORMAT, new ByteWriter().varint(retired).varint(reported).toByteArray());
        batch.put(Space.META, ReplicaKeys.retirement(replica, false), sealed);
        batch.put(Space.META, ReplicaKeys.retirement(replica, true), sealed.clone());
    }

    public static void remove(ReplicaId replica, WriteBatch batch) {
        batch.delete(Space.META, ReplicaKeys.retirement(replica, false));
        batch.delete(Space.META, ReplicaKeys.retirement(replica, true));
    }

    /**
     * Loads the mark. If one copy is corrupt or missing, it is rewritten from the other.
     *
     * @throws MalformedBytesException if a mark is stored but neither copy can be read
     */
    public static RetirementMark recover(ReplicaId replica, StorageEngine storage) {
        MalformedBytesException corruption = null;
        Optional<RetirementMark> intact = Optional.empty();
        boolean both = true;
        for (boolean second : new boolean[] {false, true}) {
            byte[] stored = storage.get(Space.META, ReplicaKeys.retirement(replica, second));
            try {
                Optional<RetirementMark> copy = Optional.ofNullable(stored).map(RetirementMark::open);
                both &= copy.isPresent();
                intact = intact.or(() -> copy);
            } catch (MalformedBytesException e) {
                corruption = e;
                both = false;
            }
        }
        if (intact.isEmpty() && corruption != null) {
            intact = spliced(replica, storage);
            if (intact.isEmpty()) {
                throw corruption;
            }
        }
        if (intact.isPresent() && !both) {
            WriteBatch repair = new WriteBatch();
            intact.get().write(replica, repair);
            SeenSetCheckpoints.applyRepair(repair, storage);
        }
        return intact.orElse(NONE);
    }

    /**
     * Loads the mark for a salvage, which discards unreadable data. Returns {@link #NONE} if neither copy can be read.
     */
    public static RetirementMark salvage(ReplicaId replica, StorageEngine storage) {
        int damaged = 0;
        for (boolean second : new boolean[] {false, true}) {
            try {
                byte[] stored = storage.get(Space.META, ReplicaKeys.retirement(replica, second));
                if (stored != null) {
                    return open(stored);
                }
            } catch (MalformedBytesException e) {
                StoredValueCodec.rejectNewerFormat(e);
                damaged++;
            } catch (StorageException e) {
                StorageFailure.requireCorruption(e);
            }
        }
        return damaged == 2 ? spliced(replica, storage).orElse(NONE) : NONE;
    }

    private static Optional<RetirementMark> spliced(ReplicaId replica, StorageEngine storage) {
        byte[] first = storage.get(Space.META, ReplicaKeys.retirement(replica, false));
        byte[] second = storage.get(Space.META, ReplicaKeys.retirement(replica, true));
        return first == null || second == null
                ? Optional.empty()
                : ChecksumEnvelope.spliced(first, second).map(RetirementMark::open);
    }

    private static RetirementMark open(byte[] stored) {
        ByteReader in = new ByteReader(ChecksumEnvelope.open(FORMAT, stored));
        RetirementMark mark = new RetirementMark(in.varint(), in.varint());
        in.expectEnd();
        return mark;
    }
}
