package io.whorl.core.feature.register;

import io.whorl.api.Outcome;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import java.nio.ByteBuffer;

/**
 * The bytes that end the value of a lock, and tell it from an application's register. Changing a lock like such a register
 * would let a second owner in while the first still holds it.
 *
 * <p>The oldest releases write no marker. Their locks are not protected, because an application's value can look the same.
 */
public final class LockMarker {
    /** The bytes are 0xff, "whlock" and 0xfe. */
    public static final long VALUE = 0xff77686c6f636bfeL;

    /** The size of a lock's value, including the marker. */
    public static final int LOCK_BYTES = 5 * Long.BYTES;

    private LockMarker() {}

    /** @param value the value of a register; null for none */
    public static boolean isIn(byte[] value) {
        return value != null
                && value.length >= LOCK_BYTES
                && ByteBuffer.wrap(value).getLong(value.length - Long.BYTES) == VALUE;
    }

    /**
     * Returns the failure of a call that would change a lock like an ordinary register.
     *
     * @param register describes the register, such as "a key of bucket 'jobs'"
     */
    public static Failure rejection(String register) {
        return Failure.of(
                FailureType.BUCKET_MISMATCH,
                Outcome.NOT_APPLIED,
                register + " is a lock, not an ordinary register, and was left unchanged: free it with"
                        + " locks(..).forceRelease(..), and keep locks in a bucket of their own");
    }
}
