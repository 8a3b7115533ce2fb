package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.history.HistoryCheck;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Grows a cluster from three processes to six under load, and kills and restarts one process during each join: first
 * the joining node, then a source of the slot moves, then a voter. The system property {@code whorl.test.keys} sets the
 * number of keys, 3,000 by default.
 */
@EnabledOnOs(
        value = {OS.LINUX, OS.MAC},
        disabledReason = "processes are killed by a signal")
@Tag("slow")
class KillDuringRebalanceTest {
    private static final int BOOTSTRAP_NODES = 3;
    private static final int NODES = 6;
    private static final int REPLICAS = 3;
    private static final int CLIENTS = 6;
    private static final int KEYS = Integer.getInteger("whorl.test.keys", 3_000);
    private static final int MAX_IN_FLIGHT = 200;
    private static final int PROGRESS_OPERATIONS = 40;

    @TempDir
    Path directory;

    @Test
    void no_write_is_lost_when_a_target_a_source_or_a_voter_is_killed_during_moves() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        try (ProcessCluster cluster = new ProcessCluster(NODES, BOOTSTRAP_NODES, directory)) {
            for (int i = 0; i < BOOTSTRAP_NODES; i++) {
                cluster.start(i);
            }
            for (int i = 0; i < BOOTSTRAP_NODES; i++) {
                cluster.awaitServing(i);
            }
            runForAllKeys("put", cluster);
            LoadDriver load = new LoadDriver(cluster);
            load.start("c", CLIENTS, random.split());
            load.awaitProgress(PROGRESS_OPERATIONS);

            joinAndKill(cluster, load, 3, rebalance -> 3);
            joinAndKill(
                    cluster,
                    load,
                    4,
                    rebalance -> rebalance.sources().stream()
                            .filter(source -> source != 0)
                            .findFirst()
                            .orElse(1));
            joinAndKill(
                    cluster,
                    load,
                    5,
                    rebalance -> rebalance.voters().stream()
                            .filter(voter -> voter != 0)
                            .findFirst()
                            .orElse(1));

            load.stop();
            cluster.awaitEqualReplicas(REPLICAS);
            assertThat(HistoryCheck.violations(load.history(), LoadDriver.read(load.keys(), cluster)))
                    .isEmpty();
            runForAllKeys("fetch", cluster);
            System.out.printf(
                    "moves under kill: %d keys and %d operations on other keys verified%n",
                    KEYS, load.history().size());
        }
    }

    /**
     * Joins a node and kills a victim during the moves. Node 0 is never the victim, because the test polls it for
     * progress.
     */
    private static void joinAndKill(
            ProcessCluster cluster, LoadDriver load, int joiner, ToIntFunction<ProcessCluster.RebalanceView> victimOf)
            throws Exception {
        load.throttle();
        cluster.start(joiner);
        cluster.awaitServing(joiner);
        load.awaitProgress(0);
        await("slots that move to node " + joiner)
                .until(
                        () -> cluster.rebalanceView(0),
                        rebalance -> rebalance.members() > joiner
                                && (!rebalance.sources().isEmpty() || rebalance.stable()));
        ProcessCluster.RebalanceView rebalance = cluster.rebalanceView(0);
        int victim = victimOf.applyAsInt(rebalance);
        cluster.kill(victim);
        System.out.printf(
                "moves under kill: node %d of %s killed while slots moved to node %d: %s%n",
                victim, rebalance.voters(), joiner, rebalance);
        load.awaitProgress(PROGRESS_OPERATIONS);
        load.throttle();
        cluster.start(victim);
        cluster.awaitServing(victim);
        load.awaitProgress(PROGRESS_OPERATIONS);
        await("the end of rebalancing after the join of node " + joiner)
                .until(() -> cluster.rebalanceView(0), now -> now.members() == joiner + 1 && now.stable());
    }

    /**
     * Puts every key, or fetches and checks every key. Spreads the requests over the nodes, limits the number in
     * flight, and retries failures.
     */
    private static void runForAllKeys(String command, ProcessCluster cluster) throws Exception {
        record Asked(int key, CompletableFuture<Optional<String>> answer) {}

        Deque<Asked> inFlight = new ArrayDeque<>();
        Deque<Integer> retries = new ArrayDeque<>();
        for (int key = 0; key < KEYS || !retries.isEmpty() || !inFlight.isEmpty(); ) {
            boolean hasMore = key < KEYS || !retries.isEmpty();
            if (hasMore && inFlight.size() < MAX_IN_FLIGHT) {
                int next = retries.isEmpty() ? key++ : retries.remove();
                inFlight.add(new Asked(next, request(command, next, cluster)));
                continue;
            }
            Asked first = inFlight.remove();
            List<String> words = List.of(first.answer()
                    .get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)
                    .orElse("UNKNOWN killed")
                    .split(" "));
            if (!words.get(0).equals("ok")) {
                retries.add(first.key());
            } else if (command.equals("fetch")) {
                assertThat(words.subList(2, words.size()))
                        .as("key %d", first.key())
                        .containsOnly("value-" + first.key());
            }
        }
    }

    private static CompletableFuture<Optional<String>> request(String command, int key, ProcessCluster cluster) {
        for (int i = key; ; i++) {
            Optional<ChildProcess> node = cluster.serving(i % cluster.size());
            if (node.isPresent()) {
                return command.equals("put")
                        ? node.get().request("put", "bulk-" + key, "value-" + key, "-")
                        : node.get().request("fetch", "bulk-" + key);
            }
        }
    }
}
