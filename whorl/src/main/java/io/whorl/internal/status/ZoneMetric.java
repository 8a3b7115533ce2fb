package io.whorl.internal.status;

import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A metric that a node has once for each other zone, under the name {@code zone_ZONE_METRIC}. */
public enum ZoneMetric {
    /** A gauge: the writes that this node has, and no replica in the zone is known to have. */
    EVENTS_BEHIND,
    /** A counter: the size of the messages that this node has received from the zone's members. */
    BYTES_RECEIVED;

    private static final String PREFIX = "zone_";

    /** Returns the end of the metric's names. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the name of a zone's metric among a node's counters or gauges. */
    public String nameFor(String zone) {
        return PREFIX + zone + "_" + label();
    }

    /** Selects this metric from a node's counters or gauges, and returns its values by zone. */
    public SortedMap<String, Long> byZone(Map<String, Long> metrics) {
        String suffix = "_" + label();
        SortedMap<String, Long> values = new TreeMap<>();
        metrics.forEach((name, value) -> {
            if (name.startsWith(PREFIX) && name.endsWith(suffix)) {
                values.put(name.substring(PREFIX.length(), name.length() - suffix.length()), value);
            }
        });
        return values;
    }
}
