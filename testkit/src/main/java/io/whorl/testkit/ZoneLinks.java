package io.whorl.testkit;

import io.whorl.core.ring.Address;
import io.whorl.testkit.simulation.world.Bottleneck;
import io.whorl.transport.inprocess.InProcessNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The faults of the links between the zones of a test cluster. A fault also applies to the endpoints that are added
 * while it lasts.
 */
final class ZoneLinks {
    private final Map<Address, String> zones = new TreeMap<>();
    private final List<ZoneFault> faults = new ArrayList<>();

    /** @param injector injects the fault into one direction of one link */
    private record ZoneFault(String first, String second, boolean cuts, BiConsumer<Address, Address> injector) {
        boolean separates(String zone, String other) {
            return first.equals(zone) && second.equals(other) || first.equals(other) && second.equals(zone);
        }
    }

    /** Adds an endpoint. Call this before the endpoint opens its connections. */
    synchronized void add(Address address, String zone) {
        zones.put(address, zone);
        faults.forEach(this::inject);
    }

    synchronized void cut(InProcessNetwork network, String first, String second) {
        begin(new ZoneFault(first, second, true, network::cut));
    }

    synchronized void slow(InProcessNetwork network, String first, String second, Duration latency) {
        InProcessNetwork.requireValidLatency(latency);
        begin(new ZoneFault(first, second, false, (from, to) -> network.slow(from, to, latency)));
    }

    synchronized void limit(InProcessNetwork network, String first, String second, long bytesPerSecond) {
        Bottleneck outward = new Bottleneck(bytesPerSecond);
        Bottleneck inward = new Bottleneck(bytesPerSecond);
        begin(new ZoneFault(first, second, false, (from, to) -> {
            Bottleneck link = zones.get(from).equals(first) ? outward : inward;
            network.limit(from, to, bytes -> link.enqueue(bytes, System.nanoTime()));
        }));
    }

    synchronized boolean isCut(String zone, String other) {
        return faults.stream().anyMatch(fault -> fault.cuts && fault.separates(zone, other));
    }

    /** Forgets the faults. The caller heals the network. */
    synchronized void heal() {
        faults.clear();
    }

    /** Forgets the faults and the endpoints. */
    synchronized void clear() {
        faults.clear();
        zones.clear();
    }

    private void begin(ZoneFault fault) {
        for (String zone : List.of(fault.first, fault.second)) {
            if (!zones.containsValue(zone)) {
                throw new IllegalArgumentException(
                        "there is no zone \"" + zone + "\"; the zones are " + new TreeSet<>(zones.values()));
            }
        }
        if (fault.first.equals(fault.second)) {
            throw new IllegalArgumentException(
                    "a link connects two different zones, but both were \"" + fault.first + "\"");
        }
        faults.add(fault);
        inject(fault);
    }

    private void inject(ZoneFault fault) {
        zones.forEach((from, fromZone) -> zones.forEach((to, toZone) -> {
            if (fault.separates(fromZone, toZone)) {
                fault.injector.accept(from, to);
            }
        }));
    }
}
