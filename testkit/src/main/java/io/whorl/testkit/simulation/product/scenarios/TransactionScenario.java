package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Callers;
import io.whorl.testkit.simulation.product.Callers.Placement;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.product.scenarios.TransactionRound.TransactionBuckets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs transactions through nodes and clients, concurrently with plain operations, scans, expiries and a backup's gate on the
 * same registers. All results must have one serial order that respects real time, and no intent or transaction record may
 * remain three minutes after the faults.
 */
public final class TransactionScenario implements Scenario {
    private static final int CALLERS = 5;

    /** The callers move on to new registers after this many calls, which keeps each search for an order small. */
    private static final int CALLS_PER_ROUND = 80;

    /** The callers start their steps together at this interval, so that the steps overlap on a fast network too. */
    private static final Duration BURST_INTERVAL = Duration.ofMillis(800);

    private static final Duration MEAN_JITTER = Duration.ofMillis(5);
    private static final Duration BACK_OFF = Duration.ofSeconds(4);
    private static final Duration CLEAN_UP_LIMIT = Duration.ofMinutes(3);
    private static final Duration CLEAN_UP_POLL = Duration.ofSeconds(5);

    private final List<TransactionRound> rounds = new ArrayList<>();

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
                currentRound(world).step(caller, own);
            });
        });

        cluster.network().setObserver(new CoordinatorFaults(world));
        world.injectFaults();
        callers.stop();
        cluster.awaitReady();
        awaitCleanUp(world, cluster);
        cluster.settle();

        TransactionBuckets last = TransactionBuckets.open(cluster.anyNode());
        rounds.forEach(round -> round.finish(last));
    }

    private TransactionRound currentRound(World world) {
        if (rounds.isEmpty() || rounds.get(rounds.size() - 1).calls() >= CALLS_PER_ROUND) {
            rounds.add(new TransactionRound(world, rounds.size()));
        }
        return rounds.get(rounds.size() - 1);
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
