package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Registers;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.membership.liveness.PeerMonitor;
import io.whorl.core.membership.liveness.SickPeer;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.Machine;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.product.scenarios.ProgressCheck.CallKind;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Exactly one node is sick, while every kind of call arrives at a fixed rate on another node and on a client. The
 * {@link ProgressCheck} judges each call. The other nodes must name the sick one, and must use it again when it has recovered.
 */
public final class SickScenario implements Scenario {

    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final Duration SICK_TIME = Duration.ofSeconds(8);
    private static final Duration NAMING_TIME = Duration.ofSeconds(3);
    private static final Duration CALL_INTERVAL = Duration.ofMillis(12);
    private static final long LOCAL_LATENCY_NANOS = 2 * Kernel.MILLI;
    static final long SLOW_LINK_NANOS = 150 * Kernel.MILLI;
    static final long STUTTER_NANOS = Kernel.SECOND;
    private static final int STORED_KEYS = 64;
    private static final int PARTITIONS = 8;

    /** What is wrong with the node. */
    enum Sickness {
        FROZEN,
        /** The process is paused in every other second. */
        STUTTERING,
        /** The lanes of the data stand still, while the failure detector is answered. */
        HANGING_DISK,
        SLOW
    }

    /** The handles of a process whose calls are judged. */
    private record CallerProcess(
            String name,
            SimulatedPlatform platform,
            BucketOperations whorl,
            Bucket<Long, Long> values,
            Counters<Long> counters,
            Registers<Long, Long> registers) {

        CallerProcess(String name, SimulatedPlatform platform, BucketOperations whorl) {
            this(
                    name,
                    platform,
                    whorl,
                    whorl.bucket("values", Codec.int64(), Codec.int64()),
                    whorl.counters("counters", Codec.int64()),
                    whorl.registers("registers", Codec.int64(), Codec.int64()));
        }
    }

    private final List<CompletableFuture<Void>> calls = new ArrayList<>();
    private World world;
    private SimulatedCluster cluster;
    private SplitMixRandom random;
    private List<CallerProcess> callers;
    private long lastKey = STORED_KEYS;

    @Override
    public void run(World newWorld) throws InterruptedException {
        world = newWorld;
        random = world.random("sick");
        cluster = world.cluster("simulated")
                .nodes(Math.max(3, world.settings().nodes().orElse(3 + random.below(3))))
                .maxLatency(LOCAL_LATENCY_NANOS)
                .without(EnumSet.allOf(FaultClass.class))
                .options(config -> config.with(NodeOptions.PARTITIONS, PARTITIONS))
                .start();
        // A stalled sync would make a second node sick.
        cluster.hosts().forEach(host -> host.disk().faults().preventStalls());
        Machine machine = world.newMachine();
        callers = List.of(
                new CallerProcess("node 0", cluster.platform(0), cluster.node(0)),
                new CallerProcess("the client", machine.platform(), machine.connect(cluster)));
        // Updates, so that every partition has a coordinator for which deletes wait.
        for (long key = 0; key < STORED_KEYS; key++) {
            call(callers.get(0), CallKind.UPDATE, key);
        }
        call(callers.get(0), CallKind.TRANSACTION, ++lastKey);
        cluster.settle();

        SimulatedHost sick =
                cluster.hosts().get(1 + random.below(cluster.hosts().size() - 1));
        Sickness sickness = random.pick(List.of(Sickness.values()));
        boolean looksDistant = sickness == Sickness.SLOW && isAloneInSecondZone(sick.id());
        ProgressCheck progress = new ProgressCheck(world, sickness, looksDistant);
        load(WARM_UP, progress);
        List<Bucket<Long, Long>> handles = new ArrayList<>(List.of(callers.get(1).values));
        cluster.hosts()
                .forEach(
                        host -> handles.add(cluster.node(host.index()).bucket("values", Codec.int64(), Codec.int64())));
        sicken(sick, sickness, machine);
        progress.onSickened();
        contactEveryPartition(handles);
        load(NAMING_TIME, progress);
        checkNamed(List.of(sick.id()), sickness);
        load(SICK_TIME.minus(NAMING_TIME), progress);
        cluster.network().heal();
        calls.forEach(world.home().platform()::join);
        progress.report();
        checkRecovery(sick, sickness);
    }

    private boolean isAloneInSecondZone(NodeId node) {
        ClusterState state = cluster.registry().newestState().orElseThrow();
        List<String> others = cluster.hosts().stream()
                .map(SimulatedHost::id)
                .filter(id -> !id.equals(node))
                .map(state::zoneOf)
                .distinct()
                .toList();
        return others.size() == 1 && !others.contains(state.zoneOf(node));
    }

    private void sicken(SimulatedHost sick, Sickness sickness, Machine client) {
        long end = world.now() + SICK_TIME.toNanos();
        switch (sickness) {
            case FROZEN -> sick.pauseUntil(end);
            case STUTTERING -> {
                for (long after = 0; after < SICK_TIME.toNanos(); after += 2 * STUTTER_NANOS) {
                    world.kernel().after(after, () -> sick.pauseUntil(world.now() + STUTTER_NANOS));
                }
            }
            case HANGING_DISK -> sick.disk().faults().hangUntil(end);
            case SLOW -> {
                List<SimulatedHost> others = new ArrayList<>(cluster.hosts());
                others.set(others.indexOf(sick), client.host());
                cluster.network().slow(List.of(sick), others, SLOW_LINK_NANOS);
                cluster.network().slow(others, List.of(sick), SLOW_LINK_NANOS);
            }
        }
    }

    /** The promises count from the first request that the sick node leaves unanswered, so each process sends one at once. */
    private void contactEveryPartition(List<Bucket<Long, Long>> handles) {
        Map<Integer, Long> keys = new TreeMap<>();
        for (long key = 0; key < STORED_KEYS; key++) {
            keys.put(KeyHash.partition(KeyHash.of(Codec.int64().encode(-key - 1)), PARTITIONS), -key - 1);
        }
        for (Bucket<Long, Long> values : handles) {
            world.spawn(
                    "first requests",
                    () -> keys.values().forEach(key -> values.async().put(key, key)));
        }
    }

    /** Each call has its own thread, so that a slow one delays no other. */
    private void load(Duration time, ProgressCheck progress) throws InterruptedException {
        for (long end = world.now() + time.toNanos(); world.now() < end; world.sleep(CALL_INTERVAL)) {
            CallerProcess caller = random.pick(callers);
            CallKind kind = random.pick(List.of(CallKind.values()));
            long key = ++lastKey;
            calls.add(world.spawn(
                    caller.platform, "caller", () -> progress.judge(caller.name, kind, () -> call(caller, kind, key))));
        }
    }

    private static void call(CallerProcess caller, CallKind kind, long key) {
        switch (kind) {
            case GET -> caller.values.get(key % STORED_KEYS).orElseThrow();
            case SCAN -> caller.values.scan().pageSize(2).page();
            case COUNTER_GET -> caller.counters.get(key);
            case REGISTER_GET -> caller.registers.get(key);
            case OPEN -> caller.whorl.bucket("values", Codec.int64(), Codec.int64());
            case PUT -> caller.values.put(key, key);
            case ADD -> caller.counters.add(key, 1);
            case DELETE -> caller.values.delete(key);
            case UPDATE -> caller.values.update(key, old -> key);
            case REGISTER_CHANGE -> caller.registers.compute(key, old -> Optional.of(key));
            case TRANSACTION ->
                caller.whorl.transact(transaction -> {
                    transaction.put(
                            caller.registers,
                            key,
                            transaction.get(caller.registers, -key).orElse(0L));
                    transaction.put(caller.registers, -key, key);
                    return key;
                });
        }
    }

    private PeerMonitor monitor() {
        return cluster.hosts().get(0).node().monitor().peers();
    }

    private void checkNamed(List<NodeId> expected, Sickness sickness) {
        List<SickPeer> named = monitor().sickPeers();
        if (!named.stream().map(SickPeer::id).toList().equals(expected)) {
            world.violations()
                    .add(
                            Checker.UNAVAILABLE,
                            "with " + sickness + ", node 0 names " + named + " as sick; expected " + expected);
        }
    }

    private void checkRecovery(SimulatedHost recovered, Sickness sickness) throws InterruptedException {
        cluster.settle();
        world.await(
                "the node has its share back",
                () -> IntStream.range(0, PARTITIONS)
                        .noneMatch(partition -> monitor().isAvoided(recovered.id(), partition)));
        checkNamed(List.of(), sickness);
    }
}
