package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.core.message.Message;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.RegisterMessage.RegisterWriterRequest;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.MessageObserver;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;

/**
 * Crashes or pauses a node just when it sends a step of a transaction. A commit is so short that faults at random times
 * would hardly ever meet one.
 */
final class CoordinatorFaults implements MessageObserver {
    private static final double PROBABILITY_PER_STEP = 0.012;
    private static final long MIN_INTERVAL_NANOS = 4 * Kernel.SECOND;

    private final Kernel kernel;
    private final SplitMixRandom random;
    private final long endsAt;
    private long nextAllowedAt;

    /** Creates faults that last for the fault phase, if that begins now. */
    CoordinatorFaults(World world) {
        this.kernel = world.kernel();
        this.random = world.random("coordinator-faults");
        this.endsAt = world.now() + world.duration().toNanos() - MIN_INTERVAL_NANOS;
    }

    @Override
    public boolean onSend(SimulatedHost from, long incarnation, long toIncarnation, Message message) {
        boolean isStep = message instanceof RegisterWriterRequest request
                && (request.type() == RegisterOperationType.SWAP
                        || request.type() == RegisterOperationType.SWAP_ABSENT);
        if (isStep && kernel.now() >= nextAllowedAt && kernel.now() < endsAt && random.chance(PROBABILITY_PER_STEP)) {
            nextAllowedAt = kernel.now() + MIN_INTERVAL_NANOS;
            kernel.after(random.between(0, 2 * Kernel.MILLI), () -> strike(from));
        }
        return false;
    }

    private void strike(SimulatedHost host) {
        long nanos = random.between(500 * Kernel.MILLI, 3 * Kernel.SECOND);
        if (random.chance(0.5)) {
            host.pauseUntil(kernel.now() + nanos);
        } else if (host.isRunning()) {
            host.crash(random.chance(0.5), random);
            kernel.after(nanos, host::startIfDown);
        }
    }

    @Override
    public void onDeliver(
            SimulatedHost from, long incarnation, SimulatedHost to, long toIncarnation, Message message, boolean mark) {
        // Only the sender of a step is of interest.
    }
}
