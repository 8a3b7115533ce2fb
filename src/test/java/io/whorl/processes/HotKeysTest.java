package io.whorl.processes;

import static io.whorl.support.Waits.await;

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
    private static final int ROLLING_RESTARTS = Integer.getInteger("whorl.test.rollingRestarts", 1);

    @TempDir
    Path directory;

    /** The processes through which the load is sent. */
    private final List<ChildProcess> targets = new ArrayList<>();

    @Test
    void hot_keys_stay_exact_through_rolling_restarts_a_join_and_a_leave() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(NODES + 1, directory)) {
            cluster.connectDirectly();
            cluster.keepLogs();
            cluster.setProgram(HotKeyProcess.class);
            cluster.startUntilServing(0, 1, 2);
            targets.addAll(cluster.allServing());
            ChildProcess client = ChildProcess.start(List.of(), HotKeyProcess.class, cluster.contactPoints());
            try {
                client.expect("ready");
                targets.add(client);
                changeUnderLoad(cluster);
            } finally {
                client.kill();
            }
        }
    }

    private void changeUnderLoad(ProcessCluster cluster) throws Exception {
        awaitStable(cluster, NODES);
        try (HotKeyLoad load = new HotKeyLoad("", targets)) {
            load.deleteCountersToo();
            for (int restart = 0; restart < NODES * ROLLING_RESTARTS; restart++) {
                int node = restart % NODES;
                cluster.awaitNextMayStop(node);
                stopSendingTo(node, cluster, load);
                cluster.close(node);
                load.awaitProgress();
                start(node, cluster, load);
                HotKeyLoad.assertNone(load.violations(), "after restart " + (restart + 1), cluster);
            }

            start(NODES, cluster, load);
            awaitStable(cluster, NODES + 1);
            HotKeyLoad.assertNone(load.violations(), "after the join", cluster);

            ChildProcess leaving = stopSendingTo(0, cluster, load);
            leaving.send("leave");
            leaving.expect("did leave");
            cluster.close(0);
            awaitStable(cluster, NODES);
            load.awaitProgress();

            load.stop();
            cluster.awaitNextMayStop(1);
            HotKeyLoad.assertNone(load.check(targets), "at the end", cluster);
            System.out.printf("hot keys: %s are exact after %d rolling restarts%n", load, ROLLING_RESTARTS);
        }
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
