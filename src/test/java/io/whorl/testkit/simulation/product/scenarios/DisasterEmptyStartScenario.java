package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Quorums;
import io.whorl.api.Scan;
import io.whorl.api.WhorlException;
import io.whorl.core.ring.Member;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedDisk.SimulatedDiskImage;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Some or all nodes start before their volumes are mounted, while a client writes. The operator then follows the manual:
 * a node that has replaced its member keeps its new directory, and every other node gets its volume back. No
 * acknowledged write may be missing afterwards, whatever N and W are. The last round has network faults.
 */
public final class DisasterEmptyStartScenario implements Scenario {
    private static final EnumSet<FaultClass> NETWORK_FAULTS = EnumSet.of(
            FaultClass.LOSS,
            FaultClass.REPEAT,
            FaultClass.REORDER,
            FaultClass.DELAY,
            FaultClass.SPLIT,
            FaultClass.PAUSE,
            FaultClass.CLOCK);
    private static final long MEAN_PAUSE_NANOS = 150 * Kernel.MILLI;
    private static final Duration CALM_PHASE = Duration.ofSeconds(5);

    private final Map<String, BucketOptions> buckets = new TreeMap<>();
    private final Map<String, Set<String>> acknowledged = new TreeMap<>();
    private World world;
    private SimulatedCluster cluster;
    private SplitMixRandom random;
    private boolean writing;
    private int writes;

    /** A member's disk while it is not mounted. */
    private record Volume(SimulatedHost host, SimulatedDiskImage image) {}

    @Override
    public String name() {
        return "empty-start";
    }

    @Override
    public void run(World world) throws InterruptedException {
        this.world = world;
        this.random = world.random("operator");
        this.cluster = world.cluster("simulated")
                .without(EnumSet.complementOf(NETWORK_FAULTS))
                .start();
        createBuckets();
        Callers writers = Callers.start(world, cluster, "writer", 1, Callers.Placement.CLIENTS, this::write);
        for (int round = 0; round < 2; round++) {
            startEmpty();
            checkKeys();
        }
        CompletableFuture<Void> faults = world.spawn("faults", world::injectFaults);
        startEmpty();
        world.home().platform().join(faults);
        checkKeys();
        writers.stop();
    }

    private void startEmpty() throws InterruptedException {
        int nodes = random.chance(0.3) ? 1 : 1 + random.below(cluster.hosts().size());
        writing = true;
        world.sleep(CALM_PHASE);
        List<Volume> volumes = startWithoutVolumes(nodes);
        world.sleep(Duration.ofNanos(random.between(Kernel.SECOND, 20 * Kernel.SECOND)));
        for (Volume volume : volumes) {
            if (!hasReplaced(volume.host())) {
                restart(volume.host(), volume.image());
                world.sleep(Duration.ofNanos(random.between(0, 3 * Kernel.SECOND)));
            }
        }
    }

    private void createBuckets() {
        for (int count = 1 + random.below(2); count > 0; count--) {
            int replicas = random.pick(List.of(1, 2, 3, 3, 3));
            BucketOptions.Builder options = BucketOptions.builder().replicas(replicas);
            if (random.chance(0.4)) {
                options.linearizable();
            } else {
                options.quorums(Quorums.STRICT).writeQuorum(random.chance(0.3) ? 1 : Math.min(2, replicas));
            }
            String name = "bucket-" + count;
            buckets.put(name, options.build());
            acknowledged.put(name, new TreeSet<>());
            cluster.anyNode().createBucket(name, buckets.get(name));
        }
    }

    private void write(Caller caller) throws InterruptedException {
        while (!caller.isStopping()) {
            if (writing) {
                String name = caller.random().pick(List.copyOf(buckets.keySet()));
                String key = "key-" + writes++;
                if (buckets.get(name).linearizable()) {
                    caller.whorl().registers(name, Codec.utf8(), Codec.utf8()).putIfAbsent(key, key);
                } else {
                    caller.whorl().bucket(name, Codec.utf8(), Codec.utf8()).put(key, key);
                }
                acknowledged.get(name).add(key);
                world.count(true);
            }
            caller.platform().sleep(1 + caller.random().exponential(MEAN_PAUSE_NANOS));
        }
    }

    private List<Volume> startWithoutVolumes(int nodes) {
        List<SimulatedHost> hosts = new ArrayList<>(cluster.hosts());
        List<Volume> volumes = new ArrayList<>();
        for (int count = 0; count < nodes; count++) {
            SimulatedHost host = hosts.remove(random.below(hosts.size()));
            host.crash(false, random);
            volumes.add(new Volume(host, host.disk().image()));
            host.wipe(host.options());
            host.permitRejection(true);
            world.kernel().after(random.between(0, Kernel.SECOND), host::startIfDown);
        }
        return volumes;
    }

    /** Returns true if the host's node has joined the original cluster. A new cluster has no buckets. */
    private boolean hasReplaced(SimulatedHost host) {
        return host.isRunning()
                && host.node()
                        .state()
                        .filter(state -> !state.buckets().isEmpty())
                        .isPresent();
    }

    private void restart(SimulatedHost host, SimulatedDiskImage image) {
        if (host.isRunning()) {
            host.crash(false, random);
        }
        host.disk().rollBack(image);
        host.startIfDown();
    }

    /**
     * Waits until every host runs a member. A replacement may take effect after the operator has given up waiting for
     * it. The cluster then rejects the volume, and the node has to start empty once more.
     */
    private void awaitMembers() throws InterruptedException {
        boolean wasRejected;
        do {
            world.sleep(CALM_PHASE);
            wasRejected = false;
            for (SimulatedHost host : cluster.hosts()) {
                if (!host.isRunning()) {
                    requireReplaced(host);
                    wasRejected = true;
                    host.wipe(host.options());
                    host.startIfDown();
                }
            }
        } while (wasRejected);
        cluster.hosts().forEach(host -> host.permitRejection(false));
    }

    private void requireReplaced(SimulatedHost rejected) {
        boolean isMember = rejected.id() != null
                && cluster.registry()
                        .newestState()
                        .filter(state -> !state.buckets().isEmpty())
                        .flatMap(state -> state.member(rejected.id()))
                        .filter(member -> member.status() == Member.MembershipStatus.ACTIVE)
                        .isPresent();
        if (isMember) {
            world.fail(Checker.NODE_STOPPED, rejected + " was rejected, although no node has replaced its member");
        }
    }

    private void checkKeys() throws InterruptedException {
        awaitMembers();
        writing = false;
        cluster.settle();
        EmbeddedNode node = cluster.anyNode();
        buckets.forEach((name, options) -> {
            Set<String> missing = new TreeSet<>(acknowledged.get(name));
            Scan<String, ?> scan = options.linearizable()
                    ? node.registers(name, Codec.utf8(), Codec.utf8()).scan()
                    : node.bucket(name, Codec.utf8(), Codec.utf8()).scan();
            try {
                scan.keys().forEach(missing::remove);
            } catch (WhorlException e) {
                world.fail(Checker.LOST_WRITE, "a start without a volume has left " + name + " unreadable: " + e);
            }
            if (!missing.isEmpty()) {
                world.fail(
                        Checker.LOST_WRITE,
                        "a start without a volume has cost " + missing.size() + " keys, such as "
                                + missing.iterator().next() + ", of " + name + " with " + options);
            }
        });
    }
}
