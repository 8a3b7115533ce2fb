package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.core.message.HintMessage;
import io.whorl.core.message.Message;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.List;

/**
 * Short episodes of faults that let replicas differ, and then take a follower's source away. The general faults seldom
 * combine in that way, and later writes usually hide what they did to a follower.
 */
final class FollowerFaults {
    private static final long MAX_STAGE_NANOS = 2 * Kernel.SECOND;

    /** Longer than a follower waits for a replica that has all that it has delivered. */
    private static final long MAX_OUTAGE_NANOS = 12 * Kernel.SECOND;

    private final World world;
    private final SimulatedCluster cluster;
    private final SplitMixRandom random;

    FollowerFaults(World world, SimulatedCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.random("episodes");
    }

    /**
     * Runs one episode, and heals its faults.
     *
     * @param endWrites called at some point of the episode
     */
    void runEpisode(Runnable endWrites) throws InterruptedException {
        SimulatedHost victim = random.pick(cluster.hosts());
        sleepUpTo(MAX_STAGE_NANOS);
        separateReplicas(victim);
        sleepUpTo(MAX_STAGE_NANOS);
        removeSource(victim);
        if (random.chance(0.7)) {
            sleepUpTo(MAX_STAGE_NANOS);
        }
        endWrites.run();
        if (random.chance(0.3)) {
            sleepUpTo(MAX_OUTAGE_NANOS);
        }
        cluster.network().heal();
        cluster.hosts().forEach(host -> host.disk().faults().clear());
        victim.startIfDown();
    }

    private void separateReplicas(SimulatedHost victim) {
        if (random.chance(0.7)) {
            boolean losesReplication = random.chance(0.8);
            SimulatedHost spared = random.chance(0.5) ? victim : null;
            cluster.network().conditions().lostMessages = (to, message) -> to != spared
                    && (isRepair(message) || (losesReplication && message instanceof ReplicaMessage.Replicate));
        }
        if (random.chance(0.6)) {
            victim.disk().faults().holdSyncsUntil(world.now() + MAX_STAGE_NANOS);
        }
        for (SimulatedHost host : cluster.hosts()) {
            if (random.chance(0.2)) {
                host.disk().faults().fullUntil(world.now() + random.between(0, MAX_STAGE_NANOS));
            }
        }
    }

    static boolean isRepair(Message message) {
        return message instanceof TransferMessage.Pull || message instanceof HintMessage;
    }

    private void removeSource(SimulatedHost victim) {
        if (!victim.isRunning() || random.chance(0.2)) {
            return;
        }
        if (random.chance(0.5)) {
            victim.crashAndLoseAllUnsynced();
        } else if (random.chance(0.5)) {
            victim.crash(false, random);
        } else {
            List<SimulatedHost> others =
                    cluster.hosts().stream().filter(host -> host != victim).toList();
            cluster.network().cut(List.of(victim), others);
            cluster.network().cut(others, List.of(victim));
        }
    }

    private void sleepUpTo(long nanos) throws InterruptedException {
        world.sleep(Duration.ofNanos(random.between(1, nanos)));
    }
}
