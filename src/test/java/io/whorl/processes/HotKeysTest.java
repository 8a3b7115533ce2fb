package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that planned changes of a cluster of processes keep the order of a key's updates, ordered adds and deletes. The
 * system property {@code whorl.test.rollingRestarts} sets how often each node is restarted; the default is once.
 */
@Tag("slow")
class HotKeysTest {
    private static final int NODES = 3;
    private static final int MAX_ATTEMPTS = 3;
    private static final int ROLLING_RESTARTS = Integer.getInteger("whorl.test.rollingRestarts", 1);

    @TempDir
    Path directory;

    /** The processes through which the load is sent. */
    private final List<ChildProcess> targets = new ArrayList<>();

    /** The number of stalls that had been logged when the current step began. */
    private long stallsBeforeStep;

    /** A violation during a stall of the machine proves nothing, so the test then starts again. One attempt must be exact. */
    @Test
    void hot_keys_stay_exact_through_rolling_restarts_a_join_and_a_leave() throws Exception {
        boolean isExact = false;
        for (int attempt = 1; attempt <= MAX_ATTEMPTS && !isExact; attempt++) {
            isExact = staysExact(Files.createDirectory(directory.resolve("attempt-" + attempt)));
        }
        assertThat(isExact)
                .as("one of %d attempts has no violations; the output lists them", MAX_ATTEMPTS)
                .isTrue();
    }

    private boolean staysExact(Path clusterDirectory) throws Exception {
        targets.clear();
        try (ProcessCluster cluster = new ProcessCluster(NODES + 1, clusterDirectory)) {
            cluster.connectDirectly();
            cluster.keepLogs();
            cluster.setProgram(HotKeyProcess.class);
            cluster.startUntilServing(0, 1, 2);
            targets.addAll(cluster.allServing());
            ChildProcess client = ChildProcess.start(List.of(), HotKeyProcess.class, cluster.contactPoints());
            try {
                client.expect("ready");
                targets.add(client);
                return changeUnderLoad(cluster);
            } finally {
                client.kill();
            }
        }
    }

    /** Returns false if a stall has spoiled the attempt. */
    private boolean changeUnderLoad(ProcessCluster cluster) throws Exception {
        awaitStable(cluster, NODES);
        long stallsBeforeLoad = HotKeyLoad.countStalls(cluster);
        stallsBeforeStep = stallsBeforeLoad;
        try (HotKeyLoad load = new HotKeyLoad("", targets)) {
            load.deleteCountersToo();
            for (int restart = 0; restart < NODES * ROLLING_RESTARTS; restart++) {
                int node = restart % NODES;
                cluster.awaitNextMayStop(node);
                stopSendingTo(node, cluster, load);
                cluster.close(node);
                load.awaitProgress();
                start(node, cluster, load);
                if (!checkStep("after restart " + (restart + 1), cluster, load)) {
                    return false;
                }
            }

            start(NODES, cluster, load);
            awaitStable(cluster, NODES + 1);
            if (!checkStep("after the join", cluster, load)) {
                return false;
            }

            ChildProcess leaving = stopSendingTo(0, cluster, load);
            leaving.send("leave");
            leaving.expect("did leave");
            cluster.close(0);
            awaitStable(cluster, NODES);
            load.awaitProgress();

            load.stop();
            cluster.awaitNextMayStop(1);
            load.check(targets);
            stallsBeforeStep = stallsBeforeLoad; // the final reads find the violations of any step
            if (!checkStep("at the end", cluster, load)) {
                return false;
            }
            System.out.printf("hot keys: %s are exact after %d rolling restarts%n", load, ROLLING_RESTARTS);
            return true;
        }
    }

    /** Returns true if the load has no violations, and false if a stall in this step explains them. Fails otherwise. */
    private boolean checkStep(String when, ProcessCluster cluster, HotKeyLoad load) throws Exception {
        long stalls = HotKeyLoad.countStalls(cluster);
        load.awaitProgress(); // so that the callers have met the effects of these stalls
        if (load.violations().isEmpty()) {
            stallsBeforeStep = stalls;
            return true;
        }
        load.stop();
        String report = "violations " + when + ": " + load.violations();
        assertThat(HotKeyLoad.countStalls(cluster))
                .withFailMessage(() -> report)
                .isGreaterThan(stallsBeforeStep);
        System.out.println("a node has stalled; " + report);
        return false;
    }

    /** Like a real application, the callers stop using a node before it is closed. */
    private ChildProcess stopSendingTo(int node, ProcessCluster cluster, HotKeyLoad load) {
        ChildProcess process = cluster.serving(node).orElseThrow();
        targets.remove(process);
        load.sendTo(targets);
        return process;
    }

    private void start(int node, ProcessCluster cluster, HotKeyLoad load) throws Exception {
        cluster.start(node);
        cluster.awaitServing(node);
        cluster.awaitConnected(node);
        targets.add(cluster.serving(node).orElseThrow());
        load.sendTo(targets);
    }

    private static void awaitStable(ProcessCluster cluster, int members) {
        for (ChildProcess node : cluster.allServing()) {
            await("a stable cluster of " + members + " members").until(() -> {
                node.send("stable");
                return node.expect("stable ").equals("stable true " + members);
            });
        }
    }
}
