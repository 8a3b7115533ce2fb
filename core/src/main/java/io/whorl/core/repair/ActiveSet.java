package io.whorl.core.repair;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A set in the order of insertion that may change during an iteration, because a step on one replica can wake another one. An
 * iteration sees the elements that the set had at its start. A write to a resting replica adds to five such sets, so that is cheap.
 */
final class ActiveSet<T> {
    private final Set<T> elements = new LinkedHashSet<>();

    /** Null after a change. */
    private List<T> snapshot;

    void add(T element) {
        elements.add(element);
        snapshot = null;
    }

    void remove(T element) {
        elements.remove(element);
        snapshot = null;
    }

    /** The result must not be modified. */
    List<T> values() {
        if (snapshot == null) {
            snapshot = new ArrayList<>(elements);
        }
        return snapshot;
    }
}
