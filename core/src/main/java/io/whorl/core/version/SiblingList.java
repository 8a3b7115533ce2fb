package io.whorl.core.version;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The unmodifiable list of a {@link Record}'s siblings, in strictly ascending order of their dots.
 *
 * <p>This one class serves every size, which keeps call sites monomorphic. The JDK's immutable lists use one class for
 * one or two elements and another for other sizes. With them, the first delete or the first third sibling on a node
 * would make the JVM deoptimize and recompile the whole write path.
 */
final class SiblingList extends AbstractList<Sibling> implements RandomAccess {
    private static final Sibling[] NO_SIBLINGS = {};

    static final SiblingList NONE = new SiblingList(null, NO_SIBLINGS);

    /** Null if the list is empty. Nearly every record has exactly one sibling, which then needs no array. */
    private final Sibling first;

    private final Sibling[] rest;

    private SiblingList(Sibling first, Sibling[] rest) {
        this.first = first;
        this.rest = rest;
    }

    static SiblingList of(Sibling only) {
        return new SiblingList(only, NO_SIBLINGS);
    }

    /**
     * Returns a copy of the list.
     *
     * @throws IllegalArgumentException if the siblings are not in strictly ascending order of their dots
     */
    static SiblingList copyOf(List<Sibling> list) {
        Sibling[] elements = list.toArray(NO_SIBLINGS);
        for (int i = 0; i < elements.length; i++) {
            Objects.requireNonNull(elements[i], "sibling");
            if (i > 0 && elements[i - 1].dot().compareTo(elements[i].dot()) >= 0) {
                throw new IllegalArgumentException("sibling " + elements[i - 1] + " precedes " + elements[i]
                        + "; expected strictly ascending dots");
            }
        }
        return elements.length == 0
                ? NONE
                : new SiblingList(elements[0], Arrays.copyOfRange(elements, 1, elements.length));
    }

    @Override
    public Sibling get(int index) {
        return index == 0 && first != null ? first : rest[index - 1];
    }

    @Override
    public int size() {
        return first == null ? 0 : 1 + rest.length;
    }

    @Override
    public boolean isEmpty() {
        return first == null;
    }

    /**
     * Returns a dedicated iterator. The inherited one is shared by many list classes, so its calls need virtual
     * dispatch.
     */
    @Override
    public Iterator<Sibling> iterator() {
        return new Iterator<>() {
            private int next;

            @Override
            public boolean hasNext() {
                return next < size();
            }

            @Override
            public Sibling next() {
                if (next == size()) {
                    throw new NoSuchElementException("no more siblings");
                }
                return get(next++);
            }
        };
    }
}
