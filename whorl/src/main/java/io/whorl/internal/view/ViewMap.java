package io.whorl.internal.view;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiFunction;

/**
 * Presents entries of a view as a live map, without those that have expired. It takes no lock. Its spliterators report no
 * size, because a stream fails if the size changes while it runs.
 */
abstract class ViewMap<K, V> extends AbstractMap<K, V> {
    private static final int CHARACTERISTICS = Spliterator.CONCURRENT | Spliterator.NONNULL;

    private final ViewContents<K, V> contents;

    ViewMap(ViewContents<K, V> contents) {
        this.contents = contents;
    }

    /** Returns the entries by their identity, including those that have expired and are not removed yet. */
    abstract Map<Object, ViewEntry<K, V>> entries();

    /** Returns the present value of an entry, or null if the entry is hidden. */
    V valueOf(ViewEntry<K, V> entry) {
        return contents.presentValue(entry);
    }

    @Override
    public V get(Object key) {
        ViewEntry<K, V> entry = contents.keys().find(entries(), key);
        if (entry == null) {
            contents.requireIntact();
            return null;
        }
        return valueOf(entry);
    }

    @Override
    public V getOrDefault(Object key, V defaultValue) {
        V value = get(key);
        return value == null ? defaultValue : value;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        int size = 0;
        if (contents.hasExpiredEntries()) {
            for (Iterator<V> values = values().iterator(); values.hasNext(); values.next()) {
                size++;
            }
        } else {
            size = entries().size();
        }
        contents.requireIntact();
        return size;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new ProjectedSet<>(SimpleImmutableEntry::new) {
            @Override
            public boolean contains(Object other) {
                if (!(other instanceof Entry<?, ?> entry)) {
                    return false;
                }
                V value = get(entry.getKey());
                return value != null && value.equals(entry.getValue());
            }
        };
    }

    @Override
    public Set<K> keySet() {
        return new ProjectedSet<>((key, value) -> key) {
            @Override
            public boolean contains(Object key) {
                return containsKey(key);
            }
        };
    }

    @Override
    public Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return new VisibleIterator<>((key, value) -> value);
            }

            @Override
            public Spliterator<V> spliterator() {
                return Spliterators.spliteratorUnknownSize(iterator(), CHARACTERISTICS);
            }

            @Override
            public int size() {
                return ViewMap.this.size();
            }
        };
    }

    private class ProjectedSet<T> extends AbstractSet<T> {
        private final BiFunction<K, V, T> projection;

        ProjectedSet(BiFunction<K, V, T> projection) {
            this.projection = projection;
        }

        @Override
        public Iterator<T> iterator() {
            return new VisibleIterator<>(projection);
        }

        @Override
        public Spliterator<T> spliterator() {
            return Spliterators.spliteratorUnknownSize(iterator(), CHARACTERISTICS);
        }

        @Override
        public int size() {
            return ViewMap.this.size();
        }
    }

    private final class VisibleIterator<T> implements Iterator<T> {
        private final Iterator<ViewEntry<K, V>> all = entries().values().iterator();
        private final BiFunction<K, V, T> projection;
        private T next;

        VisibleIterator(BiFunction<K, V, T> projection) {
            this.projection = projection;
        }

        @Override
        public boolean hasNext() {
            while (next == null && all.hasNext()) {
                ViewEntry<K, V> entry = all.next();
                V value = valueOf(entry);
                next = value == null ? null : projection.apply(entry.key, value);
            }
            contents.requireIntact();
            return next != null;
        }

        @Override
        public T next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            T result = next;
            next = null;
            return result;
        }
    }
}
