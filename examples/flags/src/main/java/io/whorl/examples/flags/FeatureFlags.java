package io.whorl.examples.flags;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Difference;
import io.whorl.api.Subscription;
import io.whorl.api.View;
import java.time.Duration;
import java.util.function.Consumer;

/** The feature flags of one instance. A flag is on for a percentage of the users, and off if it is absent. Thread-safe. */
public final class FeatureFlags implements AutoCloseable {
    private static final int EVERYONE = 100;

    private final Bucket<String, Integer> percentages;
    private final View<String, Integer> view;

    /** Loads the flags, and follows them until {@link #close}. */
    public FeatureFlags(Whorl node) {
        percentages = node.bucket("flags", Codec.utf8(), Codec.int32());
        view = percentages.view();
    }

    /** Returns true if the flag is on for the user. Sends no request, so it also works while the cluster is unreachable. */
    public boolean isOn(String flag, String user) {
        return Math.floorMod((flag + "/" + user).hashCode(), EVERYONE)
                < view.asMap().getOrDefault(flag, 0);
    }

    /** Turns a flag on for a percentage of the users, on all instances. */
    public void rollOut(String flag, int percent) {
        if (percent < 0 || percent > EVERYONE) {
            throw new IllegalArgumentException("percent must be from 0 to 100, but was " + percent);
        }
        percentages.put(flag, percent);
    }

    /** Turns a flag on for all users. It turns itself off after the given time. */
    public void turnOnFor(String flag, Duration time) {
        percentages.put(flag, EVERYONE, time);
    }

    /** Turns a flag off on all instances. */
    public void turnOff(String flag) {
        percentages.delete(flag);
    }

    /** Calls the listener whenever the percentage of a flag changes, whichever instance has changed it. */
    public Subscription onChange(Consumer<Difference<String, Integer>> listener) {
        return view.subscribe(listener);
    }

    /** Waits until this instance and its listeners have seen all earlier changes. Tests call this instead of sleeping. */
    public void awaitCurrent() {
        view.awaitCurrent(Duration.ofSeconds(30));
    }

    @Override
    public void close() {
        view.close();
    }
}
