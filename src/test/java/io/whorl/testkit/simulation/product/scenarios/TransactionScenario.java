package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Callers.Placement;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.TransactionLeftovers;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.product.scenarios.TransactionRound.TransactionBuckets;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs transactions through nodes and clients, concurrently with plain operations, scans, expiries and a backup's gate on the
 * same registers. All results must have one serial order that respects real time, and no intent or transaction record may
 * remain three minutes after the faults. The fault phase is followed by one of the same length that disturbs only the steps
 * of transactions.
 */
public final class TransactionScenario implements Scenario {
    private static final int CALLERS = 5;

    /** The callers move on to new registers after this many calls, which keeps each search for an order small. */
    private static final int CALLS_PER_ROUND = 50;

    /** The callers start their steps together at this interval, so that the steps overlap on a fast network too. */
    private static final Duration BURST_INTERVAL = Duration.ofMillis(800);

    private static final Duration MEAN_JITTER = Duration.ofMillis(5);
    private static final Duration BACK_OFF = Duration.ofSeconds(1);
    private static final Duration CLEAN_UP_LIMIT = Duration.ofMinutes(3);
    private static final Duration CLEAN_UP_POLL = Duration.ofSeconds(5);

    /** The share of steps on registers of their own. No other caller resolves the intents that such a step leaves. */
    private static final double UNOBSERVED_STEPS = 0.08;

    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);
    private static final double RUNS_WITH_LONG_PAUSE = 0.25;
    private static final Duration LONG_PAUSE = Duration.ofSeconds(170);

    private final List<TransactionRound> rounds = new ArrayList<>();

    /** The round in which the callers meet. */
    private TransactionRound shared;

    @Override
    public void run(World world) throws InterruptedException {
        SimulatedCluster cluster = world.startCluster();
        TransactionBuckets buckets = TransactionBuckets.open(cluster.anyNode());
        if (world.random("first-transaction").chance(0.8)) {
            // Otherwise the first transaction has to prepare the cluster under faults.
            cluster.awaitReady();
            buckets.whorl().transact(Duration.ofMinutes(1), transaction -> {
                transaction.put(buckets.accounts(), "first", "");
                transaction.put(buckets.seats(), "first", "");
                return null;
            });
        }
        cluster.settle();
        Callers callers = Callers.start(world, cluster, "transactor", CALLERS, Placement.ANYWHERE, caller -> {
            TransactionBuckets own = TransactionBuckets.open(caller.whorl());
            caller.repeat(MEAN_JITTER, BACK_OFF, () -> {
                long interval = BURST_INTERVAL.toNanos();
                caller.platform()
                        .sleep(interval
                                - world.now() % interval
                                + caller.random().exponential(MEAN_JITTER.toNanos()));
                if (caller.random().chance(UNOBSERVED_STEPS)) {
                    newRound(world).transferOnce(own, SHORT_TIMEOUT);
                } else {
                    currentRound(world).step(caller, own);
                }
            });
        });

        disturbSteps(world, cluster);
        world.injectFaults();
        // Many runs have so many faults that few transactions commit, and fewer still meet another one.
        cluster.awaitReady();
        disturbSteps(world, cluster);
        world.sleep(world.duration());
        callers.stop();
        cluster.awaitReady();
        if (world.random("long-pause").chance(RUNS_WITH_LONG_PAUSE)) {
            commitAcrossLongPause(world, cluster);
        }
        awaitCleanUp(world, cluster);
        cluster.settle();

        TransactionBuckets last = TransactionBuckets.open(cluster.anyNode());
        rounds.forEach(round -> round.finish(last));
    }

    private static void disturbSteps(World world, SimulatedCluster cluster) {
        cluster.network().setObserver(new CoordinatorFaults(world, cluster));
        cluster.network().holdMessages(new StepDelays(world, cluster)::holdNanos);
    }

    private TransactionRound currentRound(World world) {
        if (shared == null || shared.calls() >= CALLS_PER_ROUND) {
            shared = newRound(world);
        }
        return shared;
    }

    private TransactionRound newRound(World world) {
        rounds.add(new TransactionRound(world, rounds.size()));
        return rounds.get(rounds.size() - 1);
    }

    /** Pauses a coordinator that has sent its commit, until the other nodes have finished and forgotten the transaction. The response to the commit is lost. */
    private void commitAcrossLongPause(World world, SimulatedCluster cluster) throws InterruptedException {
        SimulatedHost host = world.random("paused-host").pick(cluster.hosts());
        TransactionBuckets buckets = TransactionBuckets.open(cluster.node(host.index()));
        cluster.network().holdMessages((from, message) -> {
            if (from == host && CommitStep.of(message, cluster).equals(Optional.of(CommitStep.DECIDE))) {
                cluster.network().holdMessages((anyHost, anyMessage) -> 0);
                long until = world.now() + LONG_PAUSE.toNanos();
                host.pauseUntil(until);
                cluster.hosts().forEach(other -> cluster.network().halfOpen(other, host, until));
                cluster.network().onPaused(host, cluster.hosts());
            }
            return 0;
        });
        try {
            newRound(world).transferOnce(buckets, LONG_PAUSE.multipliedBy(2));
        } catch (WhorlException e) {
            world.count(false);
        }
        cluster.network().holdMessages((from, message) -> 0);
        cluster.awaitReady();
    }

    private static void awaitCleanUp(World world, SimulatedCluster cluster) throws InterruptedException {
        long deadline = world.now() + CLEAN_UP_LIMIT.toNanos();
        List<String> leftovers = TransactionLeftovers.find(world, cluster);
        while (!leftovers.isEmpty()) {
            if (world.now() >= deadline) {
                world.fail(Checker.BYTES_LEFT, "transactions have left " + leftovers);
            }
            world.sleep(CLEAN_UP_POLL);
            leftovers = TransactionLeftovers.find(world, cluster);
        }
    }
}
