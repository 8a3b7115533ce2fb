package io.whorl.server;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.server.OperatorShell.CommandOutcome;
import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator's first day, as docs/operating/server.md describes it, with the command line alone. The servers and the
 * main steps are processes. The commands that prepare or check a step run in the test's process, which is faster.
 */
@Tag("slow")
@EnabledOnOs(
        value = {OS.LINUX, OS.MAC},
        disabledReason = "Windows has no SIGTERM")
class OperatorsWalkTest {
    private static final int ROWS = 200;
    private static final long THROTTLE_PAUSE_NANOS = 500_000_000;

    private final Map<Integer, WhorlProcess> servers = new TreeMap<>();
    private final Map<Integer, String> addresses = new TreeMap<>();
    private final ReservedPorts ports = new ReservedPorts(4);
    private OperatorShell shell;

    /** Makes the test pause between orders, to leave CPU time for the JVMs that are starting. */
    private volatile boolean throttled;

    @BeforeEach
    void open(@TempDir Path home) {
        shell = new OperatorShell(home);
    }

    @AfterEach
    void close() {
        shell.close();
        ports.close();
    }

    @Test
    void an_operator_runs_a_cluster_without_writing_java() throws Exception {
        startThreeServersWithTls();
        importATable();
        WhorlProcess watch = watchAKey();
        restartOneByOneWithoutAFailedRequest();
        seeTheKeyChange(watch);
        addAFourthServer();
        restoreABackup();
        for (WhorlProcess server : servers.values()) {
            assertThat(server.terminate()).as(server.errors()).isZero();
        }
    }

    private void startThreeServersWithTls() throws Exception {
        shell.start("cert", "certs", "n1.nodes.shop", "n2.nodes.shop", "n3.nodes.shop", "n4.nodes.shop")
                .awaitSuccess();
        shell.start("cert", "certs", "ops.shop", "--client").awaitSuccess();
        shell.write("access", "ops.shop read,write *\nops.shop watch,operate\n");
        Path settings = shell.write(
                "server.properties", "cluster=shop\nmembers=*.nodes.shop\naccess=access\npartitions=16\nlanes=1\n");
        // The first node bootstraps the cluster alone.
        startServer(1);
        awaitServer(1);
        startServer(2);
        startServer(3);
        awaitServer(2);
        awaitServer(3);
        shell.write(
                ".whorl.properties",
                "at=" + String.join(",", addresses.values()) + "\ncluster=shop\ntls="
                        + settings.resolveSibling("certs/ops.shop.pem"));
        shell.run("wait", "--nodes", "3");
        assertThat(shell.succeedHere("status")
                        .lines()
                        .filter(row -> row.contains("healthy") || row.contains("running")))
                .hasSize(3)
                .allMatch(row -> row.contains("364 days"));
    }

    private void startServer(int number) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("serve", "--config", "server.properties"));
        arguments.addAll(List.of("--data", "data-" + number, "--tls", "certs/n" + number + ".nodes.shop.pem"));
        if (!addresses.isEmpty()) {
            arguments.addAll(List.of("--contact-points", String.join(",", addresses.values())));
        }
        Map<String, String> environment = Map.of("WHORL_LISTEN", ports.address(number - 1));
        servers.put(number, shell.start(environment, arguments.toArray(String[]::new)));
    }

    private void awaitServer(int number) throws Exception {
        addresses.put(number, servers.get(number).awaitReady());
    }

    private void importATable() throws Exception {
        shell.write(
                "products.csv",
                IntStream.range(0, ROWS)
                        .mapToObj(row -> "p" + row + ",tea " + row + "\n")
                        .collect(Collectors.joining("", "sku,name\n", "")));
        shell.succeedHere("bucket", "create", "products");

        assertThat(shell.run("import", "products", "products.csv", "--key", "sku"))
                .contains(ROWS + " keys imported");
        assertThat(shell.succeedHere("get", "products", "p7")).contains("tea 7");
    }

    private WhorlProcess watchAKey() throws Exception {
        WhorlProcess watch =
                shell.start("watch", "products", "--prefix", "p199", "--from-beginning", "--timeout", "150");
        assertThat(watch.awaitLine("^put\tp199\t(.*)")).contains("tea 199");
        return watch;
    }

    /** The command has outlasted the restart of every server. */
    private void seeTheKeyChange(WhorlProcess watch) throws Exception {
        shell.succeedHere("put", "products", "p199", "coffee");

        assertThat(watch.awaitLine("^put\t(\\S+)\tcoffee")).isEqualTo("p199");
        assertThat(watch.terminate()).as(watch.errors()).isZero();
    }

    private void restartOneByOneWithoutAFailedRequest() throws Exception {
        shell.succeedHere("bucket", "create", "orders");
        AtomicBoolean restarting = new AtomicBoolean(true);
        CompletableFuture<Integer> orders = CompletableFuture.supplyAsync(() -> placeOrdersWhile(restarting));
        try {
            for (int number : List.copyOf(servers.keySet())) {
                assertThat(servers.get(number).terminate()).isZero();
                throttled = true;
                startServer(number);
                shell.run("wait");
                awaitServer(number);
                throttled = false;
            }
        } finally {
            restarting.set(false);
        }

        int placed = orders.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS);
        assertThat(placed).isPositive();
        assertThat(shell.succeedHere("keys", "orders").lines()).hasSize(placed);
        assertThat(shell.succeedHere("status", "--json").lines())
                .hasSize(3)
                .allMatch(status -> status.contains("\"lastEnd\":\"closed\""));
    }

    /** Writes and reads back one key after another. Every command must succeed at its first attempt. */
    private int placeOrdersWhile(AtomicBoolean condition) {
        int placed = 0;
        for (; condition.get(); placed++) {
            assertThat(shell.runHere("put", "orders", "o" + placed, "tea")).isEqualTo(new CommandOutcome(0, ""));
            assertThat(shell.runHere("get", "orders", "o" + placed)).isEqualTo(new CommandOutcome(0, "tea\n"));
            if (throttled) {
                LockSupport.parkNanos(THROTTLE_PAUSE_NANOS);
            }
        }
        return placed;
    }

    private void addAFourthServer() throws Exception {
        WhorlProcess console = shell.start("console", "--timeout", "150");
        String page = console.awaitLine("^console: (\\S+)");
        startServer(4);
        shell.run("wait", "--nodes", "4");
        awaitServer(4);

        assertThat(shell.succeedHere("status")).contains(addresses.values());
        await("the console shows the fourth server")
                .until(() -> OperatorShell.fetch(page, "api/cluster").contains(addresses.get(4)));
        assertThat(console.terminate()).as(console.errors()).isZero();
    }

    private void restoreABackup() throws Exception {
        shell.run("backup", "monday");
        shell.succeedHere("bucket", "drop", "products", "--yes");

        assertThat(shell.run("restore", "monday", "--bucket", "products")).contains(ROWS + " keys restored");
        assertThat(shell.succeedHere("scan", "products").lines()).hasSize(ROWS).anyMatch(row -> row.contains("tea 7"));
    }
}
