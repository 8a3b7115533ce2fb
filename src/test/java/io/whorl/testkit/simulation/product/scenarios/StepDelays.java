package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.core.message.Message;
import io.whorl.core.message.RegisterMessage.RegisterReplicaRequest;
import io.whorl.core.message.RegisterMessage.RegisterWriterRequest;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.List;
import java.util.Optional;

/**
 * Delays single reads and changes of registers, so that the steps of different callers interleave in unusual orders. The
 * network's own delays seldom do that, because the other replicas make up for one late message.
 *
 * <p>Each period has its own mix of two kinds of delays. <em>Jitter</em> is about as long as a transaction. A <em>stall</em>
 * holds one kind of step for longer than other callers wait for a transaction, and then releases those steps together, so
 * that a commit races with its abort. The second half of the period stalls the kind of step that follows.
 */
final class StepDelays {
    private static final long STALL_NANOS = 1_600 * Kernel.MILLI;
    private static final long PERIOD_NANOS = 2 * STALL_NANOS;
    private static final long RELEASE_SPREAD_NANOS = 30 * Kernel.MILLI;
    private static final double PERIODS_WITH_STALLS = 0.3;
    private static final List<Double> JITTER_PROBABILITIES = List.of(0.0, 0.2, 0.4);
    private static final List<Double> STALL_PROBABILITIES = List.of(0.5, 1.0);
    private static final List<List<CommitStep>> STALLED_STEPS = List.of(
            List.of(CommitStep.PREPARE, CommitStep.DECIDE),
            List.of(CommitStep.DECIDE, CommitStep.FINISH),
            List.of(CommitStep.DECIDE, CommitStep.FINISH));

    private final Kernel kernel;
    private final SimulatedCluster cluster;
    private final SplitMixRandom random;
    private final long endsAt;
    private final long salt;

    /** The step that each half of the period stalls. */
    private List<CommitStep> stalled;

    private double stall;
    private double jitter;
    private long period = -1;

    /** Creates delays that begin now, and last as long as a fault phase. */
    StepDelays(World world, SimulatedCluster cluster) {
        this.kernel = world.kernel();
        this.cluster = cluster;
        this.random = world.random("step-delays-" + world.now());
        this.endsAt = world.now() + world.duration().toNanos() - STALL_NANOS;
        this.salt = random.next();
    }

    /** Returns a time between 1 and 128 ms, in which each power of two is equally likely. */
    static long jitterNanos(SplitMixRandom random) {
        long shortest = Kernel.MILLI << random.below(7);
        return random.between(shortest, 2 * shortest);
    }

    /** Returns for how long the network holds a message. */
    long holdNanos(SimulatedHost from, Message message) {
        if (kernel.now() >= endsAt) {
            return 0;
        }
        if (kernel.now() / PERIOD_NANOS != period) {
            beginPeriod();
        }
        if (message instanceof RegisterReplicaRequest request) {
            return jitterNanos(from, request.request());
        }
        if (!(message instanceof RegisterWriterRequest request)) {
            return 0;
        }
        CommitStep step = stalled.get((int) (kernel.now() % PERIOD_NANOS / STALL_NANOS));
        return random.chance(stall) && CommitStep.of(request, cluster).equals(Optional.of(step))
                ? STALL_NANOS - kernel.now() % STALL_NANOS + random.between(0, RELEASE_SPREAD_NANOS)
                : jitterNanos(from, request.request());
    }

    private void beginPeriod() {
        period = kernel.now() / PERIOD_NANOS;
        jitter = random.pick(JITTER_PROBABILITIES);
        stalled = random.pick(STALLED_STEPS);
        stall = random.chance(PERIODS_WITH_STALLS) ? random.pick(STALL_PROBABILITIES) : 0;
    }

    /** The copies of one request get the same delay on their way to all replicas. */
    private long jitterNanos(SimulatedHost from, long request) {
        SplitMixRandom ofRequest = new SplitMixRandom(salt + 31 * request + from.index());
        return ofRequest.chance(jitter) ? jitterNanos(ofRequest) : 0;
    }
}
