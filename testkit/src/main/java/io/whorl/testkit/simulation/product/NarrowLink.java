package io.whorl.testkit.simulation.product;

import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.Bottleneck;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A link of limited bandwidth between two groups of hosts, and the check that background work across it ends in time. */
public final class NarrowLink {
    /** For reconnecting, for the rounds of anti-entropy, and for the epochs of moves. */
    private static final Duration SLACK = Duration.ofSeconds(20);

    private static final int MAX_BYTES_FACTOR = 2;
    private static final int MAX_TIME_FACTOR = 4;
    private static final long LATENCY_NANOS = 20 * Kernel.MILLI;

    private final World world;
    private final long bytesPerSecond;
    private final Bottleneck outward;
    private final Bottleneck inward;

    public NarrowLink(
            World world,
            SimulatedNetwork network,
            List<SimulatedHost> near,
            List<SimulatedHost> far,
            long bytesPerSecond) {
        this.world = world;
        this.bytesPerSecond = bytesPerSecond;
        this.outward = network.limit(near, far, bytesPerSecond);
        this.inward = network.limit(far, near, bytesPerSecond);
        network.slow(near, far, LATENCY_NANOS);
        network.slow(far, near, LATENCY_NANOS);
    }

    /**
     * Waits until some work is done. Fails the run if the link has carried more than twice the bytes that the work needs, or
     * if the work takes four times as long as those bytes do.
     */
    public void checkEnds(String work, long neededBytes, BooleanSupplier isDone) throws InterruptedException {
        long maxBytes = MAX_BYTES_FACTOR * neededBytes;
        Duration limit = SLACK.plusSeconds(MAX_TIME_FACTOR * neededBytes / bytesPerSecond);
        long began = world.now();
        boolean ended = world.holdsWithin(limit, () -> isDone.getAsBoolean() || bytes() > maxBytes);
        if (!ended || bytes() > maxBytes) {
            world.fail(
                    Checker.REPAIR_TRAFFIC,
                    work + " needs " + neededBytes + " bytes at " + bytesPerSecond + " bytes/s, but has sent " + bytes()
                            + " and not ended after " + (world.now() - began) / Kernel.MILLI + " ms");
        }
    }

    /** Returns the bytes that have crossed the link in either direction. */
    public long bytes() {
        return outward.bytes() + inward.bytes();
    }
}
