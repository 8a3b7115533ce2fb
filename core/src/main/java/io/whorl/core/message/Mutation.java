package io.whorl.core.message;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSet.DotSetBuilder;
import io.whorl.core.version.Sibling;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A caller's change to one key: a put, a delete, an addition to a counter, or a touch.
 *
 * @param value the new value, or null for a delete
 * @param context the dots that the caller has seen, or null to replace everything that the coordinating replica has
 * @param expiry the wall clock time in milliseconds at which the value expires, or 0 for never
 * @param read the dots of the values that were passed to an update's function, possibly none. The write is applied only
 *     if the key still has exactly these values. Null for an unconditional write
 * @param untrusted true if the context has passed through a party that may have altered it
 * @param adds true if the value is an 8-byte number to add to the key's counter; such a write has no context
 * @param touched the dot of the value whose expiry a touch changes; null for every other write. A touch also carries
 *     the value, a context and {@code read}, so that a node of a version without this field executes it as an update
 * @param keepsExpiry true if the write leaves the key's expiry as it is. An add then uses {@code expiry} only if the
 *     counter is absent. An update carries in {@code expiry} the expiry that its caller has read
 * @param returnsTotal true for an add whose result contains the counter's new total
 */
public record Mutation(
        byte[] value,
        DotSet context,
        long expiry,
        DotSet read,
        boolean untrusted,
        boolean adds,
        Dot touched,
        boolean keepsExpiry,
        boolean returnsTotal) {

    /** A day less than the 36,500 days that callers send, because the clocks of a caller and a node differ. */
    private static final long MIN_PERMANENT_MILLIS = Duration.ofDays(36_499).toMillis();

    /** Creates a write that sets the expiry and returns no total. */
    public Mutation(
            byte[] value, DotSet context, long expiry, DotSet read, boolean untrusted, boolean adds, Dot touched) {
        this(value, context, expiry, read, untrusted, adds, touched, false, false);
    }

    /** Creates a write that is not a touch. */
    public Mutation(byte[] value, DotSet context, long expiry, DotSet read, boolean untrusted, boolean adds) {
        this(value, context, expiry, read, untrusted, adds, null);
    }

    /** Creates a put or a delete. */
    public Mutation(byte[] value, DotSet context, long expiry, DotSet read, boolean untrusted) {
        this(value, context, expiry, read, untrusted, false);
    }

    /** Creates an unconditional put or delete with a trusted context. */
    public Mutation(byte[] value, DotSet context, long expiry) {
        this(value, context, expiry, null, false);
    }

    /** Returns an addition to a counter. An expiry of 0 uses the bucket's setting. */
    public static Mutation addition(long delta, long expiry) {
        return new Mutation(new ByteWriter(Long.BYTES).i64(delta).toByteArray(), null, expiry, null, false, true);
    }

    /**
     * Returns a touch of one of the values that a read has returned.
     *
     * @param values all values that the read has returned
     * @param history the context of the read
     */
    public static Mutation touch(Sibling touched, List<Sibling> values, DotSet history, long expiry) {
        DotSetBuilder read = DotSet.builder();
        values.forEach(value -> read.add(value.dot()));
        DotSet context = values.size() == 1 ? history : DotSet.of(touched.dot());
        return new Mutation(touched.value(), context, expiry, read.build(), false, false, touched.dot());
    }

    /** Returns the amount to add to the counter. */
    public long delta() {
        return new ByteReader(value).i64();
    }

    /** Returns true if the write replaces everything that was acknowledged before it. */
    public boolean replacesAll() {
        return context == null && !adds;
    }

    /** Returns true if the write is a delete. */
    public boolean isDelete() {
        return value == null;
    }

    /** Returns true if the write only changes the expiry of a value. */
    public boolean isTouch() {
        return touched != null;
    }

    /**
     * Returns true if fallback nodes alone cannot acknowledge the write, because its effect depends on what the
     * replicas hold. That is the case for a delete without a context, and for a touch.
     */
    public boolean needsReplicaQuorum() {
        return isTouch() || (isDelete() && context == null);
    }

    /**
     * Returns true for an add whose effect or result depends on the adds before it. One replica node coordinates all
     * such adds of a counter.
     */
    public boolean isOrderedAdd() {
        return adds && (keepsExpiry || returnsTotal);
    }

    /** Returns true for an update or an ordered add, which the first reachable replica node coordinates. */
    public boolean needsFirstReplica() {
        return read != null || isOrderedAdd();
    }

    /**
     * Returns true if {@code expiry} was read from the key. It must then be stored exactly: neither converted between
     * clocks, nor replaced by the bucket's default if it is 0.
     */
    public boolean hasStoredExpiry() {
        return keepsExpiry && !adds;
    }

    /**
     * Returns true if the caller has asked for no expiry, where an expiry of 0 would mean that of the bucket or of the
     * counter. The request is a time to live of 100 years, which a node of an older version takes literally.
     */
    public boolean isPermanent(long nowMillis) {
        return expiry - nowMillis > MIN_PERMANENT_MILLIS && !isTouch() && !hasStoredExpiry();
    }

    /** Returns a copy of this add or update that leaves the key's expiry as it is. */
    public Mutation keepingExpiry() {
        return new Mutation(value, context, expiry, read, untrusted, adds, touched, true, returnsTotal);
    }

    /** Returns a copy of this add whose result contains the counter's new total. */
    public Mutation returningTotal() {
        return new Mutation(value, context, expiry, read, untrusted, adds, touched, keepsExpiry, true);
    }

    /** Returns a copy with the given expiry. */
    public Mutation withExpiry(long wallMillis) {
        return new Mutation(value, context, wallMillis, read, untrusted, adds, touched, keepsExpiry, returnsTotal);
    }

    /** Returns a copy with the given context. */
    public Mutation withContext(DotSet other, boolean isUntrusted) {
        return new Mutation(value, other, expiry, read, isUntrusted, adds, touched, keepsExpiry, returnsTotal);
    }

    /** Returns a copy in which each dot set is replaced by the function's result. */
    public Mutation withDots(UnaryOperator<DotSet> mapper) {
        return context == null && read == null
                ? this
                : new Mutation(
                        value,
                        mapNullable(context, mapper),
                        expiry,
                        mapNullable(read, mapper),
                        untrusted,
                        adds,
                        touched,
                        keepsExpiry,
                        returnsTotal);
    }

    private static DotSet mapNullable(DotSet dots, UnaryOperator<DotSet> mapper) {
        return dots == null ? null : mapper.apply(dots);
    }
}
