package io.whorl.core.meter;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;

/** The counters, gauges and request metrics of one node. Thread-safe. */
public final class Meters {
    private final AtomicLongArray counts = new AtomicLongArray(Counter.values().length);
    private final RequestMeters requests = new RequestMeters();
    private final FollowerMeters followers = new FollowerMeters();
    private final List<Gauges> lanes;

    /** Creates the meters of a node with one lane. */
    public Meters() {
        this(1);
    }

    /** Creates the meters of a node with the given number of lanes. All values start at zero. */
    public Meters(int lanes) {
        List<Gauges> gauges = new ArrayList<>();
        for (int i = 0; i < lanes; i++) {
            gauges.add(new Gauges());
        }
        this.lanes = List.copyOf(gauges);
    }

    /** Increments a counter by one. */
    public void add(Counter counter) {
        counts.incrementAndGet(counter.ordinal());
    }

    /** Increments a counter by the given amount. */
    public void add(Counter counter, long times) {
        counts.addAndGet(counter.ordinal(), times);
    }

    /** Returns the value of a counter. */
    public long get(Counter counter) {
        return counts.get(counter.ordinal());
    }

    /** Returns the metrics of the application's requests. */
    public RequestMeters requests() {
        return requests;
    }

    /** Returns the metrics of the followers in this process. */
    public FollowerMeters followers() {
        return followers;
    }

    /** Returns the gauges of one lane. */
    public Gauges lane(int index) {
        return lanes.get(index);
    }

    /** Returns the sum of a gauge over all lanes. */
    public long get(Gauge gauge) {
        return lanes.stream().mapToLong(lane -> lane.get(gauge)).sum();
    }

    /** Returns the number of dots that this node has seen, and that no replica in another zone is known to have. */
    public long zoneLag(String zone) {
        return lanes.stream().mapToLong(lane -> lane.zoneLag(zone)).sum();
    }

    /** Returns every counter, keyed by the lower-case name of its constant. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> values = new TreeMap<>();
        for (Counter counter : Counter.values()) {
            values.put(label(counter), get(counter));
        }
        return values;
    }

    /** Returns every gauge, summed over the lanes and keyed by the lower-case name of its constant. */
    public SortedMap<String, Long> gauges() {
        SortedMap<String, Long> values = new TreeMap<>();
        for (Gauge gauge : Gauge.values()) {
            values.put(label(gauge), get(gauge));
        }
        return values;
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
