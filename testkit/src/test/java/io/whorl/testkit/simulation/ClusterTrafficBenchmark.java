package io.whorl.testkit.simulation;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Ring;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterChange.ChangeBucket;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import io.whorl.testkit.simulation.checks.ClientRequest;
import io.whorl.testkit.simulation.checks.ClientRequest.ClientRequestType;
import io.whorl.testkit.simulation.checks.History;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SimulatedNetwork;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import io.whorl.testkit.simulation.world.TrafficStats;
import io.whorl.testkit.simulation.world.TrafficStats.TrafficCategory;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Measures the traffic of production nodes with default settings and one lane each, in virtual time and without faults.
 * The final checks of a simulation are not run.
 */
final class ClusterTrafficBenchmark {
    static final int PARTITIONS = 256;
    private static final String BUCKET = "data";
    private static final int N = 3;
    private static final int KEYS = 2 * PARTITIONS;
    private static final long LATENCY_NANOS = 800 * Kernel.MICRO;
    private static final long TIMEOUT_NANOS = 600 * Kernel.SECOND;
    private static final long STEP_NANOS = Kernel.MILLI;

    private final Kernel kernel;
    private final SimulatedNetwork network;
    private final ViolationLog violations;
    private final History history;
    private final HostRegistry hostRegistry = new HostRegistry();
    private final List<SimulatedHost> hosts = hostRegistry.all();
    private final SplitMixRandom random;

    /**
     * The cost of propagating a cluster state to all members.
     *
     * @param commitNanos the time until the caller learned that its change was committed
     * @param propagationNanos the time until every member had durably stored the state
     * @param messages the number of messages that carried or requested states
     * @param bytes the size of those messages
     */
    record StatePropagation(long commitNanos, long propagationNanos, long messages, long bytes) {}

    /**
     * The cost of a join.
     *
     * @param slots the number of slots that changed their owner, for the bucket's N
     * @param epochs the number of epochs that were agreed on
     * @param largestEpoch the size of the largest cluster state, in bytes
     * @param nanos the time from the new node's start until the cluster was stable again
     * @param sent the traffic of all nodes during that time
     */
    record JoinCost(int slots, long epochs, int largestEpoch, long nanos, TrafficStats sent) {}

    /** Creates a cluster with the given number of nodes, one bucket with N = 3, and about two keys per partition. */
    ClusterTrafficBenchmark(long seed, int nodes) {
        random = new SplitMixRandom(seed);
        kernel = new Kernel(random);
        violations = new ViolationLog(kernel);
        history = new History(kernel, violations, hostRegistry);
        network = new SimulatedNetwork(kernel, random.fork("network"), nodes + 1, LATENCY_NANOS);
        // The last host joins later.
        for (int i = 0; i <= nodes; i++) {
            SimulatedHost host =
                    new SimulatedHost(kernel, network, history, violations, i, 1, random.fork("host-" + i));
            host.putInService(Config.DEFAULTS
                    .with(NodeOptions.CLUSTER_NAME, "scale")
                    .with(NodeOptions.ADVERTISE, SimulatedHost.address(i))
                    .with(NodeOptions.CONTACT_POINTS, List.of(SimulatedHost.address(0)))
                    .with(NodeOptions.FOUNDING_NODES, nodes)
                    .with(NodeOptions.PARTITIONS, PARTITIONS));
            hostRegistry.add(host);
        }
        members().forEach(SimulatedHost::startIfDown);
        await(() -> members().stream().allMatch(SimulatedHost::isReady), "bootstrap");
        measurePropagation(new ClusterChange.CreateBucket(BUCKET, options(2)));
        writeKeys();
        advance(20 * Kernel.SECOND);
    }

    private List<SimulatedHost> members() {
        return hosts.subList(0, hosts.size() - 1);
    }

    private void await(BooleanSupplier condition, String description) {
        boolean satisfied =
                kernel.runUntil(() -> condition.getAsBoolean() || !violations.isEmpty(), kernel.now() + TIMEOUT_NANOS);
        if (!satisfied || !violations.isEmpty()) {
            throw new AssertionError(description + " did not complete: " + violations.toList());
        }
    }

    private void advance(long nanos) {
        kernel.runUntil(kernel.now() + nanos);
    }

    private ClusterState state(SimulatedHost host) {
        return host.node().state().orElseThrow();
    }

    ClusterState state() {
        return state(hosts.get(0));
    }

    private void writeKeys() {
        BucketDefinition bucket = state().buckets().get(0);
        int[] written = new int[1];
        for (int i = 0; i < KEYS; i++) {
            SimulatedHost host = hosts.get(i % members().size());
            byte[] key = ("k" + i).getBytes(StandardCharsets.UTF_8);
            ClientRequest request = new ClientRequest(
                    i + 1,
                    ClientRequestType.PUT,
                    host,
                    bucket,
                    key,
                    key,
                    null,
                    CoordinatorOptions.of(0, TIMEOUT_NANOS),
                    kernel.now());
            history.onRequestStarted(request);
            kernel.causedBy(
                    request.number,
                    () -> host.node()
                            .submit(
                                    bucket,
                                    new WriteRequest(key, Mutation.put(key, 0)),
                                    request.options(),
                                    new Callback<>() {
                                        @Override
                                        public void onSuccess(WriteResult result) {
                                            written[0]++;
                                        }

                                        @Override
                                        public void onFailure(Failure failure) {
                                            throw new AssertionError(failure.toString());
                                        }
                                    }));
        }
        await(() -> written[0] == KEYS, "writing " + KEYS + " keys");
    }

    // ---- measurements

    /** Returns the traffic of all members during the given time without requests. */
    TrafficStats measureIdle(long nanos) {
        TrafficStats before = network.traffic().copy();
        advance(nanos);
        return network.traffic().since(before);
    }

    /** Changes the bucket's W at a random member, and measures the propagation of the new state. */
    StatePropagation measurePropagation() {
        int w = state().buckets().get(0).options().writeQuorum() == 2 ? 3 : 2;
        return measurePropagation(new ChangeBucket(BUCKET, options(w)));
    }

    private static BucketOptions options(int w) {
        return BucketOptions.builder().replicas(N).writeQuorum(w).build();
    }

    private StatePropagation measurePropagation(ClusterChange change) {
        TrafficStats before = network.traffic().copy();
        long startedAt = kernel.now();
        long[] commit = new long[2];
        random.pick(members()).node().changeSubmitter().change(change, TIMEOUT_NANOS, new Callback<>() {
            @Override
            public void onSuccess(ClusterState result) {
                commit[0] = kernel.now() - startedAt;
                commit[1] = result.epoch();
            }

            @Override
            public void onFailure(Failure failure) {
                throw new AssertionError(failure.toString());
            }
        });
        await(() -> commit[0] != 0, change.toString());
        await(() -> members().stream().allMatch(host -> state(host).epoch() >= commit[1]), "propagation of the epoch");
        long propagationNanos = kernel.now() - startedAt;
        // Messages that are still in flight count toward this change.
        advance(2 * LATENCY_NANOS);
        TrafficStats sent = network.traffic().since(before);
        return new StatePropagation(
                commit[0], propagationNanos, sent.messages(TrafficCategory.STATES), sent.bytes(TrafficCategory.STATES));
    }

    /** Measures how one more node joins and receives its share of the slots. */
    JoinCost measureJoin() {
        TrafficStats before = network.traffic().copy();
        ClusterState initialState = state();
        long startedAt = kernel.now();
        SimulatedHost joining = hosts.get(hosts.size() - 1);
        joining.startIfDown();
        int largest = 0;
        OptionalLong lastEpoch = OptionalLong.empty();
        while (!hasJoined(joining)) {
            if (kernel.now() - startedAt > TIMEOUT_NANOS || !violations.isEmpty()) {
                throw new AssertionError("the node did not join: " + state() + violations.toList());
            }
            advance(STEP_NANOS);
            if (lastEpoch.isEmpty() || lastEpoch.getAsLong() < state().epoch()) {
                lastEpoch = OptionalLong.of(state().epoch());
                largest = Math.max(largest, ClusterStateCodec.encode(state()).length);
            }
        }
        long elapsed = kernel.now() - startedAt;
        Ring ring = state().ring();
        int slots = (int) IntStream.range(0, ring.partitions())
                .filter(partition -> ring.primaries(partition, N).contains(joining.id()))
                .count();
        return new JoinCost(
                slots,
                state().epoch() - initialState.epoch(),
                largest,
                elapsed,
                network.traffic().since(before));
    }

    private boolean hasJoined(SimulatedHost joining) {
        return joining.isReady()
                && hosts.stream().allMatch(host -> state(host).epoch() == state().epoch())
                && state().members().size() == hosts.size()
                && RebalanceProgress.isStable(state());
    }
}
