package io.whorl.core.meter;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;

/** One lane's share of a node's gauges. The lane sets the values, and any thread may read them. */
public final class Gauges {
    private final AtomicLongArray values = new AtomicLongArray(Gauge.values().length);
    private final AtomicReference<Map<String, Long>> zoneLags = new AtomicReference<>(Collections.emptyMap());

    /** Sets the lane's current value of a gauge. */
    public void set(Gauge gauge, long value) {
        values.set(gauge.ordinal(), value);
    }

    /** Returns the value that the lane last set, or zero if it has set none. */
    public long get(Gauge gauge) {
        return values.get(gauge.ordinal());
    }

    /** Sets, by zone, the number of the lane's dots that the zone may lack. The caller must not modify the map later. */
    public void setZoneLags(Map<String, Long> dots) {
        zoneLags.set(dots);
    }

    long zoneLag(String zone) {
        return zoneLags.get().getOrDefault(zone, 0L);
    }
}
