package io.whorl.core.repair;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** A queue without duplicates, in which every operation takes constant time. A move can make thousands of exchanges due at once. */
final class DueQueue<T> {

    /** May have elements that are not {@link #members}, which {@link #poll} skips. */
    private final Deque<T> order = new ArrayDeque<>();

    private final Set<T> members = new LinkedHashSet<>();

    /** Appends an element, unless it is queued already. */
    void add(T element) {
        if (members.add(element)) {
            order.add(element);
        }
    }

    /** Makes an element the first one. */
    void addFirst(T element) {
        members.add(element);
        order.addFirst(element);
    }

    void remove(T element) {
        members.remove(element);
        if (members.isEmpty()) {
            order.clear();
        }
    }

    /** Removes and returns the first element. The queue must not be empty. */
    T poll() {
        T first = order.remove();
        while (!members.contains(first)) {
            first = order.remove();
        }
        remove(first);
        return first;
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    void clear() {
        members.clear();
        order.clear();
    }

    void forEach(Consumer<T> action) {
        members.forEach(action);
    }
}
