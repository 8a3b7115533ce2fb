package io.whorl.testkit.simulation.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.changes.Follower;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Message;
import io.whorl.core.message.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.testkit.simulation.SimulationOptions;
import io.whorl.testkit.simulation.Violation;
import io.whorl.testkit.simulation.checks.ClientRequest;
import io.whorl.testkit.simulation.checks.History;
import io.whorl.testkit.simulation.checks.OutcomeCheck;
import io.whorl.testkit.simulation.checks.SiblingReportTracker;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SimulatedNetwork;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A simulation of three hosts, one partition and one follower, in which a script chooses the requests and the faults.
 * The hosts, the network, the disks and the checkers are those of the random runs. The seed decides only the latencies.
 */
final class FollowerScenario {
    private static final int NODES = 3;
    private static final long STEP_TIMEOUT_NANOS = 90 * Kernel.SECOND;
    private static final long SETTLE_MILLIS = 30_000;

    final Kernel kernel;
    final SimulatedHost a;
    final SimulatedHost b;
    final SimulatedHost c;

    private final SimulationOptions options = options();
    private final SplitMixRandom random;
    private final PlantedBugs bugs;
    private final ViolationLog violations;
    private final HostRegistry hosts = new HostRegistry();
    private final SimulatedNetwork network;
    private final CheckedCalls calls;
    private final BucketDefinition bucket;
    private final FollowerProcess process;
    private FollowerMap map;

    /** Starts the cluster and creates the bucket. The follower will send its queries to host A. */
    FollowerScenario(long seed, Optional<PlantedBug> bug) {
        random = new SplitMixRandom(seed);
        bugs = PlantedBugs.of(bug);
        kernel = new Kernel(random);
        violations = new ViolationLog(kernel);
        History history = new History(kernel, violations, hosts);
        network = new SimulatedNetwork(kernel, random.fork("network"), NODES, options.latency());
        for (int i = 0; i < NODES; i++) {
            SimulatedHost host =
                    new SimulatedHost(kernel, network, history, violations, i, 1, random.fork("host-" + i));
            host.putInService(options.nodeConfig(i, bug));
            hosts.add(host);
        }
        a = hosts.all().get(0);
        b = hosts.all().get(1);
        c = hosts.all().get(2);
        OutcomeCheck outcomes = new OutcomeCheck(kernel, history, violations, options);
        network.setObserver(new SiblingReportTracker(history, outcomes.replacements()));
        calls = new CheckedCalls(kernel, history, outcomes, options.timeout());
        startHosts();
        bucket = await(created -> a.node().createBucket("b", options.buckets().get(0), STEP_TIMEOUT_NANOS, created));
        run(10_000);
        process = new FollowerProcess(kernel, hosts, bucket, options.timeout(), random.fork("follower"));
        process.stopStalling();
        process.pinTo(a);
    }

    /** Returns a node's default options, except that actors are retired soon after every restart. */
    private static SimulationOptions options() {
        int lanes = 1;
        int partitions = 1;
        int retirementThreshold = 1;
        long retirementInterval = 20 * Kernel.SECOND;
        long latency = Kernel.MILLI;
        long timeout = 2 * Kernel.SECOND;
        long ampleBytes = 64L << 20;
        Config defaults = Config.DEFAULTS;
        return new SimulationOptions(
                NODES,
                lanes,
                partitions,
                List.of(BucketOptions.defaults()),
                /* keys= */ 0,
                /* clients= */ 0,
                latency,
                /* thinkTime= */ 0,
                timeout,
                defaults.nanos(NodeOptions.REPAIR_INTERVAL),
                defaults.nanos(NodeOptions.PROBE_INTERVAL),
                defaults.nanos(NodeOptions.SYNC_INTERVAL),
                defaults.get(NodeOptions.DOT_LOG_LIMIT),
                defaults.get(NodeOptions.REPAIR_BATCH_BYTES),
                /* repairBytesPerSecond= */ ampleBytes,
                /* hintBytes= */ ampleBytes,
                /* putPercent= */ 0,
                /* deletePercent= */ 0,
                /* longOutageFraction= */ 0,
                /* zones= */ 0,
                defaults.get(NodeOptions.MOVES_AT_ONCE),
                defaults.nanos(NodeOptions.EXCLUDE_AFTER),
                retirementInterval,
                retirementThreshold);
    }

    // ---- time

    void run(long millis) {
        kernel.runUntil(kernel.now() + millis * Kernel.MILLI);
    }

    void runUntil(String what, BooleanSupplier condition) {
        assertThat(kernel.runUntil(condition, kernel.now() + STEP_TIMEOUT_NANOS))
                .as(what)
                .isTrue();
    }

    private <T> T await(Consumer<Callback<T>> call) {
        List<T> results = new ArrayList<>();
        call.accept(new Callback<>() {
            @Override
            public void onSuccess(T result) {
                results.add(result);
            }

            @Override
            public void onFailure(Failure failure) {
                throw new AssertionError("a call of the script failed: " + failure);
            }
        });
        runUntil("the call completes", () -> !results.isEmpty());
        return results.get(0);
    }

    // ---- requests

    /** Puts a value, or deletes the key if the value is null, and waits until every replica has synced that. */
    void write(SimulatedHost host, String key, String value) {
        ClientRequest request = startWrite(host, key, value);
        runUntil("the write is acknowledged", () -> request.acknowledged);
        run(500);
    }

    /** Starts a put, or a delete if the value is null. The host stores it whether or not a quorum follows. */
    ClientRequest startWrite(SimulatedHost host, String key, String value) {
        Mutation write = Mutation.putOrDelete(value == null ? null : value.getBytes(UTF_8), null, 0);
        return calls.write(host, bucket, key.getBytes(UTF_8), write);
    }

    ReadResult read(SimulatedHost host, String key) {
        List<ReadResult> results = new ArrayList<>();
        calls.read(host, bucket, key.getBytes(UTF_8), false, results::add);
        runUntil("the read succeeds", () -> !results.isEmpty());
        return results.get(0);
    }

    // ---- the follower

    /** Starts a view, and lets it load. */
    void startView() {
        map = new FollowerMap("the view", bucket, options.partitions(), true, violations, kernel);
        new Follower(process, process, map.scope(), bucket.options(), map, bugs).startFromBeginning();
        run(500);
    }

    /** Makes the follower send its next queries to this host. A parked query stays where it is. */
    void followThrough(SimulatedHost host) {
        process.pinTo(host);
    }

    // ---- faults

    void lose(BiPredicate<SimulatedHost, Message> messages) {
        network.conditions().lostMessages = messages;
    }

    /** Starts the hosts that are down, and waits until all are ready. */
    void startHosts() {
        hosts.all().forEach(SimulatedHost::startIfDown);
        runUntil("all nodes are ready", () -> hosts.all().stream().allMatch(SimulatedHost::isReady));
    }

    /** Ends the faults, lets the cluster settle, compares the follower with it, and returns all violations of the run. */
    List<Violation> healAndCheck() {
        network.heal();
        hosts.all().forEach(host -> host.disk().faults().clear());
        startHosts();
        run(SETTLE_MILLIS);
        new FollowerCheck(kernel, hosts, violations).awaitEqual(List.of(map));
        return violations.toList();
    }
}
