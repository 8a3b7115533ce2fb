package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.AsyncBucket;
import io.whorl.core.config.InboxLimits;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.NodeId;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What happens to a cluster without any failure: orderly restarts, joins, leaves, overload and short pauses. */
final class PlannedChanges {
    /** With this inbox, an overloaded node rejects requests. With the default one, they wait in a long queue. */
    static final InboxLimits SMALL_INBOX = new InboxLimits(24, InboxLimits.DEFAULT.bytes());

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(5);
    private static final long OVERLOADED_TASK_NANOS = 8 * Kernel.MILLI;
    private static final long MAX_PAUSE_NANOS = 2 * Kernel.SECOND;
    private static final int MAX_PAUSES = 3;
    private static final int FLOOD_TICKS = 25;
    private static final int PUTS_PER_TICK = 20;
    private static final Duration TICK = Duration.ofMillis(40);

    private final World world;
    private final SimulatedCluster cluster;
    private final SplitMixRandom random;
    private final Runnable onStep;
    private final List<String> steps = new ArrayList<>();
    private SimulatedHost subject;

    /** @param onStep runs shortly before each step of a change, and throughout an overload */
    PlannedChanges(World world, SimulatedCluster cluster, Runnable onStep) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.random("planned changes");
        this.onStep = onStep;
    }

    /** Returns true if the latest step has happened to this node. */
    boolean concerns(NodeId node) {
        return subject != null && node.equals(subject.id());
    }

    /** Restarts all nodes, one after the other, as the manual describes it. */
    void restartAll() throws InterruptedException {
        for (SimulatedHost host : cluster.hosts()) {
            cluster.node(host.index()).awaitNextMayStop(WAIT_LIMIT);
            announce(host, "closes");
            cluster.stop(host.index());
            sleepUpTo(random.chance(0.8) ? 300 * Kernel.MILLI : 10 * Kernel.SECOND);
            announce(host, "starts");
            host.startIfDown();
            world.await(host + " is ready", host::isReady);
            cluster.node(host.index()).awaitNextMayStop(WAIT_LIMIT);
        }
    }

    void join() throws InterruptedException {
        SimulatedHost host = cluster.registry().unused().get(0);
        announce(host, "joins");
        host.putInService(cluster.joiningConfig(host.index(), cluster.hosts(), Optional.empty()));
        host.startIfDown();
        cluster.awaitReady();
        world.await("all slots have moved to " + host, () -> {
            Layout layout = cluster.registry().newestState().orElseThrow().layout();
            return layout.target().isEmpty() && layout.moves().isEmpty();
        });
        log(host + " has joined");
    }

    void leave() throws InterruptedException {
        SimulatedHost host = random.pick(cluster.hosts());
        announce(host, "leaves");
        host.permitLeaving();
        world.spawn(
                cluster.platform(host.index()),
                "leave",
                () -> cluster.node(host.index()).leave());
        world.await(host + " has left", () -> !host.isInService());
        log(host + " has left");
    }

    /** Slows the lanes of one node, and sends it more puts than it can serve. The node keeps responding. */
    void overload() throws InterruptedException {
        List<SimulatedHost> hosts = new ArrayList<>(cluster.hosts());
        SimulatedHost host = hosts.remove(random.below(hosts.size()));
        AsyncBucket<Long, Long> flood =
                ContendedKey.values(cluster.node(random.pick(hosts).index())).async();
        announce(host, "is overloaded");
        host.disk().faults().setMeanTaskNanos(OVERLOADED_TASK_NANOS);
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int tick = 0; tick < FLOOD_TICKS; tick++) {
            for (int i = 0; i < PUTS_PER_TICK; i++) {
                // The callers use no negative keys.
                puts.add(flood.put(-1L - puts.size(), 1L));
            }
            onStep.run();
            world.sleep(TICK);
        }
        host.disk().faults().setMeanTaskNanos(0);
        world.await("the flood has ended", () -> puts.stream().allMatch(CompletableFuture::isDone));
        log(host + " has recovered");
    }

    /** Pauses one node up to three times in a row, as its garbage collector would. */
    void pause() throws InterruptedException {
        SimulatedHost host = random.pick(cluster.hosts());
        for (int left = 1 + random.below(MAX_PAUSES); left > 0; left--) {
            announce(host, "pauses");
            long nanos = random.between(MAX_PAUSE_NANOS / 4, MAX_PAUSE_NANOS);
            host.pauseUntil(world.now() + nanos);
            world.sleep(Duration.ofNanos(nanos));
            log(host + " continues");
            sleepUpTo(random.chance(0.5) ? 50 * Kernel.MILLI : Kernel.SECOND);
        }
        world.sleep(Duration.ofSeconds(1));
    }

    private void announce(SimulatedHost host, String step) throws InterruptedException {
        subject = host;
        onStep.run();
        sleepUpTo(20 * Kernel.MILLI);
        log(host + " " + step);
    }

    private void log(String step) {
        steps.add(OrderHistory.time(world.now()) + " " + step);
    }

    private void sleepUpTo(long nanos) throws InterruptedException {
        world.sleep(Duration.ofNanos(random.between(1, nanos)));
    }

    /** Lists the steps so far, with their times. */
    @Override
    public String toString() {
        return String.join(", ", steps);
    }
}
