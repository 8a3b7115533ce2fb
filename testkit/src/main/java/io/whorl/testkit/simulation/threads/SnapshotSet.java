package io.whorl.testkit.simulation.threads;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.Predicate;

/**
 * A set in insertion order, whose iterators see a snapshot and cannot remove. Unlike a {@code CopyOnWriteArraySet}, it adds
 * and removes in constant time, which matters when thousands of requests are pending.
 */
final class SnapshotSet<E> extends AbstractSet<E> {
    private final Set<E> elements = new LinkedHashSet<>();

    @Override
    public synchronized boolean add(E element) {
        return elements.add(element);
    }

    @Override
    public synchronized boolean remove(Object element) {
        return elements.remove(element);
    }

    @Override
    public synchronized boolean removeIf(Predicate<? super E> filter) {
        return elements.removeIf(filter);
    }

    @Override
    public boolean removeAll(Collection<?> others) {
        return removeIf(others::contains);
    }

    @Override
    public boolean retainAll(Collection<?> others) {
        return removeIf(element -> !others.contains(element));
    }

    @Override
    public synchronized void clear() {
        elements.clear();
    }

    @Override
    public synchronized boolean contains(Object element) {
        return elements.contains(element);
    }

    @Override
    public synchronized int size() {
        return elements.size();
    }

    @Override
    public synchronized Iterator<E> iterator() {
        return List.copyOf(elements).iterator();
    }

    @Override
    public synchronized Spliterator<E> spliterator() {
        return List.copyOf(elements).spliterator();
    }
}
