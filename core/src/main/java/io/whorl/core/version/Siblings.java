package io.whorl.core.version;

import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The siblings of a {@link Record}: ascending by dot, each dot once, unmodifiable.
 *
 * <p>It is one class for any number of them. The JDK's lists are one for one or two elements and another for none or more, so the first delete
 * or third sibling that a node meets would make the JVM throw away, and compile again, all the code that a put passes.
 */
final class Siblings extends AbstractList<Sibling> implements RandomAccess {
    static final Siblings NONE = new Siblings(new Sibling[0]);

    private final Sibling[] all;

    private Siblings(Sibling[] all) {
        this.all = all;
    }

    static Siblings of(Sibling only) {
        return new Siblings(new Sibling[] {only});
    }

    /** @throws IllegalArgumentException if they are not strictly ascending by dot */
    static Siblings copyOf(List<Sibling> list) {
        Sibling[] all = list.toArray(NONE.all);
        for (int i = 0; i < all.length; i++) {
            Objects.requireNonNull(all[i], "sibling");
            if (i > 0 && all[i - 1].dot().compareTo(all[i].dot()) >= 0) {
                throw new IllegalArgumentException(
                        "sibling " + all[i - 1] + " stands before " + all[i] + "; expected ascending dots, each once");
            }
        }
        return new Siblings(all);
    }

    @Override
    public Sibling get(int index) {
        return all[index];
    }

    @Override
    public int size() {
        return all.length;
    }

    @Override
    public boolean isEmpty() {
        return all.length == 0;
    }

    /** The inherited one is shared with all lists of the JVM, and has to ask which this is. */
    @Override
    public Iterator<Sibling> iterator() {
        return new Iterator<>() {
            private int next;

            @Override
            public boolean hasNext() {
                return next < all.length;
            }

            @Override
            public Sibling next() {
                if (next == all.length) {
                    throw new NoSuchElementException("no more siblings");
                }
                return all[next++];
            }
        };
    }
}
