package io.whorl.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.KeyEvent;
import io.whorl.support.Waits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A subscriber that keeps a map of what it has received, and lets a test wait for a condition. */
final class RecordingSubscriber<K> implements Consumer<KeyEvent<K, String>> {

    private final Map<K, String> map = new HashMap<>();
    private final List<K> changed = new ArrayList<>();
    private final List<Predicate<K>> missed = new ArrayList<>();
    private final List<String> tokens = new ArrayList<>();

    @Override
    public synchronized void accept(KeyEvent<K, String> event) {
        if (event instanceof KeyEvent.Changed<K, String> change) {
            changed.add(change.key());
            map.compute(
                    change.key(),
                    (key, old) -> change.now().isAbsent()
                            ? null
                            : change.now().values().get(0));
        } else if (event instanceof KeyEvent.Missed<K, String> gap) {
            missed.add(gap.concerns());
        } else if (event instanceof KeyEvent.Reached<K, String> reached) {
            tokens.add(reached.token());
        }
    }

    synchronized Map<K, String> map() {
        return Map.copyOf(map);
    }

    synchronized List<K> changed() {
        return List.copyOf(changed);
    }

    synchronized List<String> tokens() {
        return List.copyOf(tokens);
    }

    synchronized boolean hasMissed(K key) {
        return missed.stream().anyMatch(concerns -> concerns.test(key));
    }

    synchronized int missedEvents() {
        return missed.size();
    }

    void await(BooleanSupplier condition) {
        Waits.await().until(condition::getAsBoolean);
    }

    void awaitMap(Map<K, String> expected) {
        Waits.await().untilAsserted(() -> assertThat(map()).isEqualTo(expected));
    }

    String nextToken() {
        int before = tokens().size();
        return Waits.await().until(this::tokens, all -> all.size() > before).get(before);
    }
}
