package io.whorl.core.version;

import io.whorl.core.version.DotSet.DotSetBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * What a replica stores for a key: its concurrent values (siblings) and its causal context, which is the set of events
 * that the record has seen. The siblings' own dots are part of the record's {@linkplain #history history} even if the
 * context does not list them.
 *
 * <p>Before a record is stored, it is <em>stripped</em> of the dots that the bases of the replica's seen-set already
 * cover. Before it leaves the replica or is joined, it is <em>filled</em> with those bases (DottedDB, SRDS 2017,
 * section IV). In a healthy cluster a stored record is one value and one dot, and the record of a deleted key is
 * {@linkplain #isEmpty() empty} and is not stored. The numbered rules below are those of docs/internals/replication.md.
 *
 * @param siblings the concurrent values, in strictly ascending order of their dots; unmodifiable
 * @param context the events that the record has seen
 */
public record Record(List<Sibling> siblings, DotSet context) {
    private static final Record EMPTY = new Record(SiblingList.NONE, DotSet.empty());
    private static final Comparator<Sibling> NEWEST_FIRST = Comparator.comparingLong(Sibling::timestamp)
            .thenComparing(Sibling::dot)
            .reversed();

    /**
     * Validates the components, and copies the list unless it comes from another record.
     *
     * @throws IllegalArgumentException if the siblings are not in strictly ascending order of their dots
     */
    public Record {
        siblings = siblings instanceof SiblingList ? siblings : SiblingList.copyOf(siblings);
        Objects.requireNonNull(context, "context");
    }

    /** Returns the record without siblings and with an empty context. */
    public static Record empty() {
        return EMPTY;
    }

    /** Returns true if the record has no siblings and an empty context. Such a record is not stored. */
    public boolean isEmpty() {
        return siblings.isEmpty() && context.isEmpty();
    }

    /** Returns the dot of the record's only sibling, or null if the record has none or several. */
    public Dot onlyDot() {
        return siblings.size() == 1 ? siblings.get(0).dot() : null;
    }

    /** Returns the dots of the siblings. */
    public DotSet siblingDots() {
        if (siblings.isEmpty()) {
            return DotSet.empty();
        }
        if (siblings.size() == 1) {
            return DotSet.of(siblings.get(0).dot());
        }
        DotSetBuilder dots = DotSet.builder();
        for (Sibling sibling : siblings) {
            dots.add(sibling.dot());
        }
        return dots.build();
    }

    /** Returns every event that the record has seen: the context and the siblings' dots. */
    public DotSet history() {
        return withSiblingDots(context);
    }

    /**
     * Returns the given set with the siblings' dots added. Returns the same instance if it already contains them, as
     * the context of a filled record usually does.
     */
    public DotSet withSiblingDots(DotSet dots) {
        for (int i = 0; i < siblings.size(); i++) {
            if (!dots.contains(siblings.get(i).dot())) {
                return siblings.size() == 1 ? dots.add(siblings.get(0).dot()) : dots.join(siblingDots());
            }
        }
        return dots;
    }

    /**
     * Returns the join of two records (rule 1). A sibling survives if both records have it, or if the record that lacks
     * it has not seen its dot. The contexts are united. The operation is commutative, associative and idempotent.
     *
     * <p>If one record withholds a value, the other record's value is used. A dot permanently identifies one value, so
     * values with equal dots are not compared. The dot of a dropped sibling need not be added to the context, because
     * the other record's context already contains it.
     *
     * <p>Both records must be filled, or must come from a source without a seen-set, as hints do.
     *
     * @return this same instance if the other record adds nothing
     */
    public Record join(Record other) {
        if (this == other || other.isEmpty()) {
            return this;
        }
        if (isEmpty()) {
            return other;
        }
        if (siblings.size() == 1
                && other.siblings.size() == 1
                && other.has(siblings.get(0).dot())) {
            // Two replicas that agree, as in nearly every read.
            boolean onlyOtherHasValue = !isComplete() && other.isComplete();
            return (onlyOtherHasValue ? other : this).withContext(context.join(other.context));
        }
        Sibling[] joined = new Sibling[siblings.size() + other.siblings.size()];
        int size = 0;
        boolean sameAsThis = true;
        boolean sameAsOther = true;
        int i = 0;
        int j = 0;
        while (i < siblings.size() || j < other.siblings.size()) {
            Sibling a = i < siblings.size() ? siblings.get(i) : null;
            Sibling b = j < other.siblings.size() ? other.siblings.get(j) : null;
            int order = a == null ? 1 : b == null ? -1 : a.dot().compareTo(b.dot());
            if (order == 0) {
                boolean onlyOtherHasValue = a.isWithheld() && !b.isWithheld();
                sameAsThis &= !onlyOtherHasValue;
                sameAsOther &= onlyOtherHasValue;
                joined[size++] = onlyOtherHasValue ? b : a;
                i++;
                j++;
            } else if (order < 0) {
                boolean survives = !other.context.contains(a.dot());
                sameAsThis &= survives;
                sameAsOther &= !survives;
                if (survives) {
                    joined[size++] = a;
                }
                i++;
            } else {
                boolean survives = !context.contains(b.dot());
                sameAsThis &= !survives;
                sameAsOther &= survives;
                if (survives) {
                    joined[size++] = b;
                }
                j++;
            }
        }
        DotSet contexts = context.join(other.context);
        if (sameAsThis) {
            return withContext(contexts);
        }
        return sameAsOther
                ? other.withContext(contexts)
                : new Record(SiblingList.copyOf(Arrays.asList(joined).subList(0, size)), contexts);
    }

    /**
     * Returns this record with the bases of a seen-set added to its context (rule 2). A record must be filled before it
     * leaves its replica or is joined.
     */
    public Record fill(DotSet seen) {
        return withContext(context.join(seen.bases()));
    }

    /**
     * Returns this record in its stored form (rule 2): the context omits the siblings' own dots and the dots that the
     * bases of the seen-set cover. Filling the result with the same or a later seen-set restores at least the original
     * history.
     */
    public Record strip(DotSet seen) {
        if (context.isEmpty()) {
            return this;
        }
        DotSet remaining = context.minus(seen.bases());
        return withContext(remaining.isEmpty() ? remaining : remaining.minus(siblingDots()));
    }

    /**
     * Returns this record after a put. The siblings whose dots are in {@code seen} are dropped, and the new value
     * becomes a sibling. The new context is the union of {@code seen} and this record's history. This record must be
     * filled.
     *
     * @param seen the context that the writer has read; pass this record's {@link #history()} to replace all siblings
     * @param dot the dot of the put
     * @param value the value, which is not copied
     * @param timestamp a {@link HybridTimestamp}
     * @param expiry milliseconds since 1970 UTC, or 0 for never
     * @throws IllegalArgumentException if {@code seen} or this record already contains the dot
     */
    public Record put(DotSet seen, Dot dot, byte[] value, long timestamp, long expiry) {
        Objects.requireNonNull(value, "value");
        return write(seen, dot, new Sibling(dot, value, timestamp, expiry));
    }

    /**
     * Returns this record after a delete. It works like {@link #put}, but adds the dot to the context instead of adding
     * a sibling.
     *
     * @param seen the context that the writer has read
     * @param dot the dot of the delete
     * @throws IllegalArgumentException if {@code seen} or this record already contains the dot
     */
    public Record delete(DotSet seen, Dot dot) {
        return write(seen, dot, null);
    }

    private Record write(DotSet seen, Dot dot, Sibling added) {
        DotSet history = history().join(seen);
        if (history.contains(dot)) {
            throw new IllegalArgumentException(
                    "dot " + dot + " is already in this record or in the given context; each write needs a new dot");
        }
        return new Record(remaining(seen, added), added == null ? history.add(dot) : history);
    }

    /** Returns the siblings whose dots are not in {@code seen}, plus {@code added} unless it is null. */
    private List<Sibling> remaining(DotSet seen, Sibling added) {
        boolean allReplaced = true;
        for (int i = 0; allReplaced && i < siblings.size(); i++) {
            allReplaced = seen.contains(siblings.get(i).dot());
        }
        if (allReplaced) {
            return added == null ? SiblingList.NONE : SiblingList.of(added);
        }
        List<Sibling> kept = new ArrayList<>(siblings.size() + 1);
        boolean pending = added != null;
        for (Sibling sibling : siblings) {
            if (pending && added.dot().compareTo(sibling.dot()) < 0) {
                kept.add(added);
                pending = false;
            }
            if (!seen.contains(sibling.dot())) {
                kept.add(sibling);
            }
        }
        if (pending) {
            kept.add(added);
        }
        return SiblingList.copyOf(kept);
    }

    /**
     * Returns this record without its values. Dots identify values exactly, so a response with only dots needs no
     * digest.
     */
    public Record withheld() {
        if (siblings.isEmpty()) {
            return this;
        }
        if (siblings.size() == 1) {
            Sibling withoutValue = siblings.get(0).withheld();
            return withoutValue == siblings.get(0) ? this : new Record(SiblingList.of(withoutValue), context);
        }
        List<Sibling> withoutValue = new ArrayList<>(siblings.size());
        for (Sibling sibling : siblings) {
            withoutValue.add(sibling.withheld());
        }
        return new Record(SiblingList.copyOf(withoutValue), context);
    }

    /** Returns true if a sibling has this dot. */
    public boolean has(Dot dot) {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).dot().equals(dot)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if a sibling has an expiry, whether or not that has passed. */
    public boolean hasExpiringValue() {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).expiry() != 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if a sibling has this timestamp. A value and the copies that touches make of it all have the same
     * one.
     */
    public boolean hasTimestamp(long timestamp) {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).timestamp() == timestamp) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if the values that a reader saw are still the current ones. That is the case if joining this filled
     * record with the reader's view yields exactly those values.
     *
     * @param read the dots of the values that the reader saw, possibly none
     * @param seen the reader's causal context
     */
    public boolean isUnchangedSince(DotSet read, DotSet seen) {
        for (int i = 0; i < siblings.size(); i++) {
            Dot dot = siblings.get(i).dot();
            if (!read.contains(dot) && !seen.contains(dot)) {
                return false;
            }
        }
        return read.minus(siblingDots()).intersect(context).isEmpty();
    }

    /** Returns true if no value is withheld. */
    public boolean isComplete() {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).isWithheld()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the siblings in descending order of timestamp and then dot, as an unmodifiable list. */
    public List<Sibling> newestFirst() {
        if (siblings.size() < 2) {
            return siblings;
        }
        List<Sibling> sorted = new ArrayList<>(siblings);
        sorted.sort(NEWEST_FIRST);
        return List.copyOf(sorted);
    }

    /**
     * Returns this record with the retirement mark of its context resolved against a table.
     *
     * @throws IllegalArgumentException if the mark is newer than the table; the caller needs a newer cluster state
     */
    public Record resolved(RetiredIncarnations retired) {
        return withContext(context.resolved(retired));
    }

    private Record withContext(DotSet other) {
        return other == context ? this : new Record(siblings, other);
    }
}
