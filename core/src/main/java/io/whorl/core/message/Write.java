package io.whorl.core.message;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * What a caller wants done to a key.
 *
 * @param value the new value; null for a delete
 * @param context what the caller has seen; null for all that the coordinating replica holds
 * @param expiry when the value ends to be shown, in wall milliseconds; 0 for never
 * @param read the dots of the values that an update's function was given, perhaps none: the write is made only if the key still
 *     has exactly these; null for a write that depends on no values
 * @param untrusted the context was in the hands of others, who may have changed it
 * @param adds the value is a number of 8 bytes, which is added to the key's counter; there is no context then
 * @param touched the value that a touch gives a new expiry; null for every other write. A touch also has the value, a context and {@code
 *     read}, so that a node of a version without this field executes it as an update
 */
public record Write(
        byte[] value, DotSet context, long expiry, DotSet read, boolean untrusted, boolean adds, Dot touched) {

    /** A write that is not a touch. */
    public Write(byte[] value, DotSet context, long expiry, DotSet read, boolean untrusted, boolean adds) {
        this(value, context, expiry, read, untrusted, adds, null);
    }

    /** A write that replaces. */
    public Write(byte[] value, DotSet context, long expiry, DotSet read, boolean untrusted) {
        this(value, context, expiry, read, untrusted, false);
    }

    /** A write that depends on no values, with a context that can be trusted. */
    public Write(byte[] value, DotSet context, long expiry) {
        this(value, context, expiry, null, false);
    }

    /** An addition to a counter, whose expiry is 0 to leave that to the bucket. */
    public static Write adding(long delta, long expiry) {
        return new Write(new ByteWriter(Long.BYTES).i64(delta).toByteArray(), null, expiry, null, false, true);
    }

    /**
     * Returns a touch of one of the values that a read has returned.
     *
     * @param values all values that the read has returned
     * @param history the context of the read
     */
    public static Write touching(Sibling touched, List<Sibling> values, DotSet history, long expiry) {
        DotSet.Builder read = DotSet.builder();
        values.forEach(value -> read.add(value.dot()));
        DotSet context = values.size() == 1 ? history : DotSet.of(touched.dot());
        return new Write(touched.value(), context, expiry, read.build(), false, false, touched.dot());
    }

    /** How much is added to a counter. */
    public long delta() {
        return new ByteReader(value).i64();
    }

    /** Whether it replaces all that was acknowledged before it. */
    public boolean replacesAll() {
        return context == null && !adds;
    }

    /** Whether it removes instead of storing. */
    public boolean isDelete() {
        return value == null;
    }

    /** Returns true if the write only changes the expiry of a value. */
    public boolean isTouch() {
        return touched != null;
    }

    /**
     * Returns true if fallback nodes alone cannot acknowledge the write, because its effect depends on what the replicas hold. That is the
     * case for a delete without a context, and for a touch.
     */
    public boolean needsReplicaQuorum() {
        return isTouch() || (isDelete() && context == null);
    }

    /** The same with another expiry. */
    public Write expiringAt(long wallMillis) {
        return new Write(value, context, wallMillis, read, untrusted, adds, touched);
    }

    /** Returns the same write with another context. */
    public Write withContext(DotSet other, boolean isUntrusted) {
        return new Write(value, other, expiry, read, isUntrusted, adds, touched);
    }

    /** The same with each of its sets of dots changed so. */
    public Write withDots(UnaryOperator<DotSet> change) {
        return context == null && read == null
                ? this
                : new Write(value, changed(context, change), expiry, changed(read, change), untrusted, adds, touched);
    }

    private static DotSet changed(DotSet dots, UnaryOperator<DotSet> change) {
        return dots == null ? null : change.apply(dots);
    }
}
