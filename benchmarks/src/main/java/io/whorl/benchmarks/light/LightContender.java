package io.whorl.benchmarks.light;

/** The clusters that take turns. */
public enum LightContender {
    WHORL("whorl", 5),
    HAZELCAST("hazelcast", 5),
    MANY_BUCKETS("whorl-50-buckets", 50),

    /** Another build of Whorl. */
    BASELINE("baseline", 5);

    private final String label;
    private final int buckets;

    LightContender(String label, int buckets) {
        this.label = label;
        this.buckets = buckets;
    }

    /** Returns the number of buckets or maps over which the keys are spread. */
    public int buckets() {
        return buckets;
    }

    @Override
    public String toString() {
        return label;
    }
}
