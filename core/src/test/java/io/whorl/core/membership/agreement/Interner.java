package io.whorl.core.membership.agreement;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Assigns consecutive numbers from 0 to distinct values, so that a model state fits into a few words. */
final class Interner<T> {
    private final Map<T, Integer> numbers = new HashMap<>();
    private final List<T> values = new ArrayList<>();
    private final int capacity;

    Interner(int capacity) {
        this.capacity = capacity;
    }

    int number(T value) {
        Integer known = numbers.get(value);
        if (known != null) {
            return known;
        }
        if (values.size() == capacity) {
            throw new IllegalStateException("the model has more than " + capacity + " different values of a kind");
        }
        numbers.put(value, values.size());
        values.add(value);
        return values.size() - 1;
    }

    T value(int number) {
        return values.get(number);
    }

    int size() {
        return values.size();
    }
}
