package io.whorl.testkit.simulation;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.placement.Placement;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.codec.ClusterStateCodec;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Measures the size of large cluster states and the CPU time of operations on them. The cluster is bootstrapped with
 * many members, and then one more member joins.
 */
final class ClusterStateBenchmark {
    private static final int ZONES = 5;
    private static final int MAX_CONCURRENT_MOVES = 16;
    private static final int REPEATS = 7;

    private final SplitMixRandom random;
    private final int partitions;
    private final List<Member> members = new ArrayList<>();
    private final Member joiningMember;
    private final ClusterState initialState;
    private final ClusterState admittedState;
    private final ClusterState movingState;
    private Object blackHole;

    /** @param zones true to spread the members over five zones, false for members without zones */
    ClusterStateBenchmark(long seed, int count, int partitions, boolean zones) {
        this.random = new SplitMixRandom(seed);
        this.partitions = partitions;
        for (int i = 0; i < count; i++) {
            members.add(member(i, zones));
        }
        joiningMember = member(count, zones);
        initialState = ClusterState.bootstrap(new ClusterId(1), "scale", members, partitions, List.of())
                .after(new ClusterChange.CreateBucket(
                        "data", BucketOptions.builder().replicas(3).build()))
                .state();
        admittedState = initialState
                .after(new ClusterChange.Admit(joiningMember, Optional.empty()))
                .state();
        movingState = admittedState
                .after(new ClusterChange.BeginMoves(joiningMember.id(), MAX_CONCURRENT_MOVES))
                .state();
    }

    private Member member(int index, boolean zones) {
        return new Member(
                new NodeId(random.next() | 1),
                SimulatedHost.address(index),
                zones ? "zone-" + index % ZONES : "",
                1,
                Member.MembershipStatus.ACTIVE);
    }

    ClusterState initialState() {
        return initialState;
    }

    /** Returns the state with a target ring and the first moves toward it. */
    ClusterState movingState() {
        return movingState;
    }

    /** Runs every measurement once, so that the JIT compiler has compiled the code. */
    void warmUp() {
        timeBootstrap();
        timeJoinPlan();
        timeBeginMoves();
        timeEncode();
        timeDecode();
        timeSlotLookup();
    }

    // ---- measurements: median CPU time in nanoseconds

    long timeBootstrap() {
        return time(1, () -> Placement.plan(members, partitions, Optional.empty()));
    }

    long timeJoinPlan() {
        List<Member> allMembers = new ArrayList<>(members);
        allMembers.add(joiningMember);
        return time(1, () -> Placement.plan(allMembers, partitions, Optional.of(initialState.ring())));
    }

    /** Measures the start of one round of moves, which every voter and every node that drives a move computes. */
    long timeBeginMoves() {
        return time(
                20, () -> admittedState.after(new ClusterChange.BeginMoves(joiningMember.id(), MAX_CONCURRENT_MOVES)));
    }

    long timeEncode() {
        return time(50, () -> ClusterStateCodec.encode(movingState));
    }

    long timeDecode() {
        byte[] bytes = ClusterStateCodec.encode(movingState);
        return time(10, () -> ClusterStateCodec.decode(bytes));
    }

    /** Measures the lookup of a partition's slots, which is the first step of every request. */
    long timeSlotLookup() {
        BucketDefinition bucket = movingState.buckets().get(0);
        return time(2_000, new Supplier<>() {
            private int partition;

            @Override
            public Object get() {
                partition = (partition + 1) % partitions;
                return movingState.slots(bucket, partition);
            }
        });
    }

    /** Returns the CPU time of the current thread, so that other load on the machine has little effect. */
    static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private long time(int iterations, Supplier<Object> task) {
        List<Long> samples = new ArrayList<>();
        for (int i = 0; i < REPEATS; i++) {
            long startNanos = cpuNanos();
            for (int j = 0; j < iterations; j++) {
                blackHole = task.get();
            }
            samples.add((cpuNanos() - startNanos) / iterations);
        }
        return ScaleMain.median(samples);
    }
}
