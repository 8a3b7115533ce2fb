package io.whorl.benchmarks.peers.replace;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/** The stores that the suite compares. */
enum ReplacedStore {
    WHORL,
    HAZELCAST,
    /** Hazelcast without its default delay before a join. */
    HAZELCAST_NO_WAIT;

    /** Starts an instance, and returns when an old one may stop. The first instance is its own contact. */
    ReplacedInstance start(int port, int contactPort, Path directory) throws InterruptedException {
        return this == WHORL
                ? ReplacedWhorl.start(port, contactPort, directory)
                : ReplacedHazelcast.start(port, contactPort, this == HAZELCAST);
    }

    /**
     * Returns the store with this lower-case name.
     *
     * @throws IllegalArgumentException if there is none
     */
    static ReplacedStore named(String name) {
        return Arrays.stream(values())
                .filter(store -> store.toString().equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "a store must be one of " + Arrays.toString(values()) + ", but was '" + name + "'"));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
