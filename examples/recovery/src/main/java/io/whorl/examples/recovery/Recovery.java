package io.whorl.examples.recovery;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Liveness;
import io.whorl.api.NodeEvent;
import io.whorl.api.Subscription;
import io.whorl.testkit.TestCluster;
import java.io.PrintStream;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Stores 1,000 accounts on five nodes, with three replicas each, and kills one node. While that node is down, some
 * accounts are changed, some are deleted and some are opened.
 *
 * <p>Fallback nodes store hints for the dead node and deliver them when it returns. Anti-entropy repairs the rest.
 */
public final class Recovery {
    private static final int ACCOUNTS = 1_000;
    private static final int CHANGED = 300;
    private static final int DELETED = 200;
    private static final int OPENED = 100;
    private static final int CRASHED_NODE = 2;
    private static final long TIMEOUT_SECONDS = 60;

    private final PrintStream out;
    private final TestCluster cluster;

    private Recovery(PrintStream out, TestCluster cluster) {
        this.out = out;
        this.cluster = cluster;
    }

    /**
     * Runs the example. The exit code is 0 if the restarted node returns the correct state of every account.
     *
     * @param arguments ignored
     * @throws InterruptedException if the thread is interrupted
     */
    public static void main(String[] arguments) throws InterruptedException {
        System.exit(run(System.out) ? 0 : 1);
    }

    /** Runs the example and prints each step to {@code out}. Returns true if all checks passed. */
    static boolean run(PrintStream out) throws InterruptedException {
        try (TestCluster cluster = TestCluster.start(5)) {
            return new Recovery(out, cluster).runScenario();
        }
    }

    private boolean runScenario() throws InterruptedException {
        Whorl node = cluster.node(0);
        Bucket<Long, String> accounts = node.bucket("accounts", Codec.int64(), Codec.utf8());
        for (long i = 0; i < ACCOUNTS; i++) {
            accounts.put(i, "balance 0");
        }
        cluster.awaitConvergence();
        printHeading("Five nodes, " + ACCOUNTS + " accounts. Status of the first node:");
        node.status().lines().forEach(this::printDetail);

        kill(node);
        for (long i = 0; i < CHANGED; i++) {
            accounts.put(i, "balance 1");
        }
        for (long i = CHANGED; i < CHANGED + DELETED; i++) {
            accounts.delete(i);
        }
        for (long i = ACCOUNTS; i < ACCOUNTS + OPENED; i++) {
            accounts.put(i, "balance 2");
        }
        printHeading("One node was killed. While it was down, " + CHANGED + " accounts were changed, " + DELETED
                + " deleted, " + OPENED + " opened");
        node.status().lines().forEach(this::printDetail);
        printDetail("hints stored for the dead node, on all nodes: " + countHintsForDeadNode(cluster.node(0), 1, 3, 4));

        restart(node);
        printHeading("The node has restarted and received everything that it missed");
        node.status().lines().forEach(this::printDetail);
        printCounters("hints_handed_over", "hints_taken_over", "repair_entries", "repair_bytes", "streams_begun");
        return verifyAccounts();
    }

    /** Crashes the node, and waits until the observer has marked it as dead. */
    private void kill(Whorl observer) throws InterruptedException {
        String id = cluster.node(CRASHED_NODE).nodeId();
        CountDownLatch dead = new CountDownLatch(1);
        try (Subscription subscription = observer.subscribe(event -> {
            if (event.equals(new NodeEvent.MemberDied(id))) {
                dead.countDown();
            }
        })) {
            cluster.crash(CRASHED_NODE);
            await(dead, "timed out waiting for " + subscription + " to report " + id + " as dead");
        }
    }

    /**
     * Restarts the node with its data, and waits until the observer has marked it as alive and the replicas have
     * converged.
     */
    private void restart(Whorl observer) throws InterruptedException {
        cluster.restart(CRASHED_NODE);
        String id = cluster.node(CRASHED_NODE).nodeId();
        CountDownLatch alive = new CountDownLatch(1);
        try (Subscription subscription = observer.subscribe(event -> {
            if (event.equals(new NodeEvent.MemberReturned(id))) {
                alive.countDown();
            }
        })) {
            if (observer.status().member(id).orElseThrow().liveness() == Liveness.ALIVE) {
                alive.countDown();
            }
            await(alive, "timed out waiting for " + subscription + " to report " + id + " as alive");
        }
        cluster.awaitConvergence();
    }

    private static void await(CountDownLatch latch, String timeoutMessage) throws InterruptedException {
        if (!latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(timeoutMessage);
        }
    }

    private long countHintsForDeadNode(Whorl first, int... others) {
        String id = first.status().members().stream()
                .filter(member -> member.liveness() == Liveness.DEAD)
                .findFirst()
                .orElseThrow()
                .nodeId();
        return first.status().member(id).orElseThrow().hints().count()
                + IntStream.of(others)
                        .mapToLong(i -> cluster.node(i)
                                .status()
                                .member(id)
                                .orElseThrow()
                                .hints()
                                .count())
                        .sum();
    }

    private void printCounters(String... names) {
        TreeMap<String, Long> sums = new TreeMap<>();
        for (String name : names) {
            for (int i = 0; i < cluster.size(); i++) {
                long count = cluster.node(i).metrics().value("counter." + name).orElseThrow();
                sums.merge(name, count, Long::sum);
            }
        }
        sums.forEach((name, sum) -> printDetail(name + ", total of all nodes since startup: " + sum));
    }

    /**
     * Reads every account through the restarted node from all three replicas, and returns true if all are correct. An
     * account that such a read does not find is absent from every replica.
     */
    private boolean verifyAccounts() {
        Bucket<Long, String> accounts = cluster.node(CRASHED_NODE)
                .bucket("accounts", Codec.int64(), Codec.utf8())
                .readQuorum(3)
                .strict();
        int wrong = 0;
        for (long i = 0; i < ACCOUNTS + OPENED; i++) {
            wrong += accounts.get(i).equals(expected(i)) ? 0 : 1;
        }
        printHeading("Read through the restarted node: " + (ACCOUNTS + OPENED) + " accounts, " + wrong + " wrong");
        return wrong == 0;
    }

    private static Optional<String> expected(long account) {
        if (account < CHANGED) {
            return Optional.of("balance 1");
        } else if (account < CHANGED + DELETED) {
            return Optional.empty();
        }
        return Optional.of(account < ACCOUNTS ? "balance 0" : "balance 2");
    }

    private void printHeading(String title) {
        out.println(title);
    }

    private void printDetail(String text) {
        out.println("   " + text);
    }
}
