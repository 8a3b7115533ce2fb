package io.whorl.cli;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.api.MemberStatus;
import io.whorl.api.Registers;
import io.whorl.cli.CommandRunner.Printed;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of docs/operating/regions.md, "When a region is lost", as they are written there. */
@Tag("slow")
class LostRegionDrillTest {
    private static final Path PAGE = Path.of("..", "..", "docs", "operating", "regions.md");
    private static final int NODES = 6;
    private static final int KEYS = 12;

    private TestCluster cluster;
    private CommandRunner whorl;

    /** The zone that the page calls paris. The test chooses it by its number of voters. */
    private String lostZone;

    private List<Whorl> survivors;

    @ParameterizedTest(name = "the lost region has most voters: {0}")
    @ValueSource(booleans = {false, true})
    void one_of_two_regions_is_removed_and_restored_without_losing_data(boolean hasMostVoters) throws IOException {
        try (TestCluster started = TestCluster.builder(NODES)
                .zones("east", "west")
                .overTcp()
                .partitions(4)
                .start()) {
            cluster = started;
            int lost = zoneWithMostVoters() ^ (hasMostVoters ? 0 : 1);
            lostZone = lost == 0 ? "east" : "west";
            survivors = nodesOf(1 - lost).mapToObj(cluster::node).toList();
            whorl = CommandRunner.with(
                    "--at", survivors.get(0).address(), "--cluster", "test", "--timeout", "" + Waits.LIMIT_SECONDS);
            fill();
            nodesOf(lost).forEach(cluster::crash);
            whorl.runUntil(status -> status.out().contains("zone " + lostZone + " is away"), "status");

            List<String> commands = commandsOfTheDrill();
            assertThat(commands).hasSizeGreaterThanOrEqualTo(4);
            commands.forEach(this::run);

            assertThat(survivors.get(0).status().members())
                    .extracting(MemberStatus::zone)
                    .doesNotContain(lostZone);
            await().ignoreExceptions().untilAsserted(() -> transfer("bob"));
            assertThat(whorl.out("get", "owners", "shop")).isEqualTo("alice, bob\n");
            assertThat(whorl.runUntil(scan -> scan.code() == 0, "scan", "owners")
                            .out()
                            .lines())
                    .hasSize(2);
            restoreTheRegion();
        }
    }

    private static IntStream nodesOf(int zone) {
        return IntStream.range(0, NODES).filter(node -> node % 2 == zone);
    }

    private int zoneWithMostVoters() {
        List<String> voters = cluster.node(0).status().voters();
        return nodesOf(0).allMatch(node -> voters.contains(cluster.node(node).nodeId())) ? 0 : 1;
    }

    private void fill() {
        whorl.out("bucket", "create", "carts", "--replicas", "6", "--read", "2", "--write", "2");
        whorl.out("bucket", "create", "owners", "--registers");
        for (int key = 0; key < KEYS; key++) {
            cluster.node(key % NODES)
                    .bucket("carts", Codec.utf8(), Codec.utf8())
                    .local()
                    .put("key-" + key, "book");
        }
        transfer("alice");
        cluster.awaitConvergence();
    }

    /** Changes two registers, which needs the bucket of the transactions' records too. */
    private void transfer(String owner) {
        Whorl node = survivors.get(0);
        Registers<String, String> owners = node.registers("owners", Codec.utf8(), Codec.utf8());
        node.transact(tx -> {
            String all = tx.get(owners, "shop")
                    .map(earlier -> earlier.endsWith(owner) ? earlier : earlier + ", " + owner)
                    .orElse(owner);
            tx.put(owners, "shop", all);
            tx.put(owners, "depot", all);
            return null;
        });
    }

    private static List<String> commandsOfTheDrill() throws IOException {
        return Files.readString(PAGE)
                .split("## When a region is lost\n")[1]
                .split("\n## ")[0]
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("whorl "))
                .map(line -> line.substring("whorl ".length()))
                .toList();
    }

    /** The page says to repeat a command that names a node for each node, and to repeat a removal that fails. */
    private void run(String command) {
        String confirmed = command.replace("paris", lostZone) + (command.matches("(remove|accept)-.*") ? " --yes" : "");
        for (Whorl node : command.contains("berlin-1:7701") ? survivors : survivors.subList(0, 1)) {
            String[] arguments =
                    confirmed.replace("berlin-1:7701", node.address()).split(" ");
            Printed printed = whorl.runUntil(result -> result.code() == 0 || !command.startsWith("remove"), arguments);
            assertThat(printed.code()).as(command + ": " + printed).isZero();
        }
    }

    private void restoreTheRegion() {
        cluster.join(lostZone, 1);
        whorl.out("wait", "--nodes", "4");

        assertThat(whorl.out("scan", "carts", "--zone", lostZone, "--local").lines())
                .hasSize(KEYS)
                .allMatch(row -> row.endsWith("\tbook"));
    }
}
