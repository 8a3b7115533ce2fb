package io.whorl.benchmarks.peers.ycsb;

import java.util.Arrays;
import java.util.Locale;

/** The stores that the YCSB suite compares. */
enum YcsbStore {
    WHORL,
    /** Waits for all copies and reads one, as Hazelcast does. */
    WHORL_W3R1,
    HAZELCAST,
    CASSANDRA,
    /** A second cluster like {@link #WHORL}. The ratio of the two shows the noise of a run. */
    CONTROL;

    /** Creates the deployment on demand, because a JVM may have the libraries of only one store. */
    StoreDeployment deployment() {
        return switch (this) {
            case WHORL, CONTROL -> new WhorlDeployment(2, 2);
            case WHORL_W3R1 -> new WhorlDeployment(3, 1);
            case HAZELCAST -> new HazelcastDeployment();
            case CASSANDRA -> new CassandraDeployment();
        };
    }

    /** Returns true if the report gives every store's throughput relative to this one. */
    boolean isBaseline() {
        return this != WHORL && this != WHORL_W3R1;
    }

    /**
     * Returns the store with this lower-case name.
     *
     * @throws IllegalArgumentException if there is none
     */
    static YcsbStore named(String name) {
        return Arrays.stream(values())
                .filter(store -> store.toString().equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "store must be one of " + Arrays.toString(values()) + ", but was " + name));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
