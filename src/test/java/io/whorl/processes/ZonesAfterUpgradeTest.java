package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.MemberStatus;
import io.whorl.api.NodeStatus;
import io.whorl.api.RingStatus;
import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades two zones from the last release that places replicas unevenly. The nodes are upgraded into this JVM. */
@Tag("slow")
class ZonesAfterUpgradeTest {
    private static final int NODES = ZonedNodesProcess.ZONES.size();
    private static final int REPLICAS = 4;
    private static final int KEYS = 50;

    private final List<Whorl> upgraded = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void an_upgrade_moves_no_data_until_an_operator_rebalances() throws Exception {
        String classPath = ReleasedVersion.THIRD.classPathWithTests();
        try (ReservedPorts ports = new ReservedPorts(NODES)) {
            String addresses =
                    IntStream.range(0, NODES).mapToObj(ports::address).collect(Collectors.joining(","));
            ChildProcess released = ChildProcess.start(
                    List.of(), classPath, ZonedNodesProcess.class.getName(), directory.toString(), addresses);
            try {
                released.expect("ready");
                RingStatus releasedRing = fill(addresses);
                for (int node = 0; node < NODES; node++) {
                    released.send(String.valueOf(node));
                    released.expect("closed");
                    upgraded.add(ZonedNodesProcess.builder(directory, addresses, node)
                            .start());
                    assertUnchanged(releasedRing);
                }
                raiseTheLevel();
                assertUnchanged(releasedRing);
                assertThat(replicasInBerlin()).contains(3L);

                rebalance();
            } finally {
                upgraded.forEach(Whorl::close);
                released.kill();
            }
        }
    }

    /** Stores the keys on the released nodes, and returns their ring. */
    private static RingStatus fill(String addresses) {
        try (WhorlClient client = TransferProcess.connect(addresses, Waits.LIMIT)) {
            client.createBucket(
                    "carts", BucketOptions.builder().replicas(REPLICAS).build());
            Bucket<String, String> carts = client.bucket("carts", Codec.utf8(), Codec.utf8());
            IntStream.range(0, KEYS).forEach(key -> carts.put("key-" + key, "book"));
            return await().ignoreExceptions()
                    .until(() -> client.node(client.members().get(0).nodeId()).ring(), ring -> ring != null);
        }
    }

    /** A move that has begun shows in the status, and one that has ended shows in the ring. */
    private void assertUnchanged(RingStatus ring) {
        for (Whorl node : upgraded) {
            assertThat(node.status().isAtRest()).as(node.status().toString()).isTrue();
            assertThat(node.ring()).isEqualTo(ring);
        }
    }

    /** The first local write raises the cluster to the level that has the new placement. */
    private void raiseTheLevel() {
        await().ignoreExceptions().untilAsserted(() -> carts().local().put("local", "pen"));
        await().until(() ->
                upgraded.stream().allMatch(node -> node.status().clusterLevel().orElseThrow() >= 8));
    }

    private void rebalance() {
        Whorl node = upgraded.get(0);
        assertThat(node.planRebalance().replicasCopied()).isPositive();

        node.rebalance();

        await().until(() -> upgraded.stream().map(Whorl::status).allMatch(NodeStatus::isAtRest));
        assertThat(replicasInBerlin()).containsOnly(2L);
        for (int key = 0; key < KEYS; key++) {
            assertThat(carts().get("key-" + key)).contains("book");
        }
    }

    /** Returns, for each partition, how many of its replicas are in the larger zone. */
    private List<Long> replicasInBerlin() {
        List<String> berlin = upgraded.get(0).status().members().stream()
                .filter(member -> member.zone().equals("berlin"))
                .map(MemberStatus::nodeId)
                .toList();
        return upgraded.get(0).ring().preferenceLists().stream()
                .map(list ->
                        list.stream().limit(REPLICAS).filter(berlin::contains).count())
                .toList();
    }

    private Bucket<String, String> carts() {
        return upgraded.get(0).bucket("carts", Codec.utf8(), Codec.utf8());
    }
}
