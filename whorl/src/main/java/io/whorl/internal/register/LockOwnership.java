package io.whorl.internal.register;

import io.whorl.api.Codec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;

/**
 * The value of a lock's register. It identifies the owner, which is one call of {@code acquire}.
 *
 * @param leaseNanos how long the lock remains held after its last renewal
 * @param id a random number
 * @param process a random number that identifies the owner's JVM; 0 if the owner runs a version that does not write one
 */
public record LockOwnership(long leaseNanos, UUID id, long process) {
    private static final int BYTES = 5 * Long.BYTES;

    /**
     * Ends every value, so that a backup can tell locks from an application's registers. The bytes are 0xff,
     * "whlock" and 0xfe. {@code RegisterReader} in the module whorl-backup has the same number.
     */
    private static final long MARKER = 0xff77686c6f636bfeL;

    /** How long a revocation waits for the owner to notice it. An owner normally checks four times in this period. */
    private static final long MAX_NOTICE_NANOS = 2_000_000_000L;

    /** Never 0, because the variant bits of a random UUID are set. */
    private static final long THIS_PROCESS = UUID.randomUUID().getLeastSignificantBits();

    static LockOwnership newOwner(Duration lease) {
        return new LockOwnership(lease.toNanos(), UUID.randomUUID(), THIS_PROCESS);
    }

    /**
     * Returns the value with which a forced release replaces this owner; see {@link LockRevocation}. To every other
     * caller it looks like another owner with a short lease.
     */
    LockOwnership revoked() {
        return new LockOwnership(
                Math.min(leaseNanos, MAX_NOTICE_NANOS), new UUID(0, id.getLeastSignificantBits()), process);
    }

    /** The upper half of a random UUID is never 0, because it contains the version bits. */
    boolean isRevoked() {
        return id.getMostSignificantBits() == 0;
    }

    boolean isInThisProcess() {
        return process == THIS_PROCESS;
    }

    /**
     * Returns true if the owner counts its lease from the moment it sent the request that wrote the current version. An
     * owner without a process number does not always: it may find the value that its earlier, timed-out request wrote,
     * and count from the later attempt.
     */
    boolean countsLeaseFromWrite() {
        return process != 0;
    }

    /**
     * Returns a codec that writes five longs: the lease in nanoseconds, the two halves of the id, the process, and a marker.
     * Older releases write and read only the first three.
     */
    public static Codec<LockOwnership> codec() {
        return new Codec<>() {
            @Override
            public byte[] encode(LockOwnership owner) {
                return ByteBuffer.allocate(BYTES)
                        .putLong(owner.leaseNanos)
                        .putLong(owner.id.getMostSignificantBits())
                        .putLong(owner.id.getLeastSignificantBits())
                        .putLong(owner.process)
                        .putLong(MARKER)
                        .array();
            }

            @Override
            public LockOwnership decode(byte[] bytes) {
                ByteBuffer in = ByteBuffer.wrap(bytes);
                long leaseNanos = in.getLong();
                UUID id = new UUID(in.getLong(), in.getLong());
                return new LockOwnership(leaseNanos, id, in.hasRemaining() ? in.getLong() : 0);
            }
        };
    }
}
