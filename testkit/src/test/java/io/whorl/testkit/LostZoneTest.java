package io.whorl.testkit;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.ChangeRefusedException;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Liveness;
import io.whorl.api.MemberStatus;
import io.whorl.api.Registers;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the manual's steps for a region that is permanently lost. */
@Tag("slow")
class LostZoneTest {
    private static final int KEYS = 24;
    private static final List<String> ZONES = List.of("berlin", "paris");

    @ParameterizedTest(name = "the lost zone has most voters: {0}")
    @ValueSource(booleans = {false, true})
    void one_of_two_zones_is_removed_and_restored_without_losing_data(boolean hasMostVoters) {
        try (TestCluster cluster =
                TestCluster.builder(6).zones("berlin", "paris").partitions(4).start()) {
            int lost = zoneWithMostVoters(cluster) ^ (hasMostVoters ? 0 : 1);
            Whorl survivor = cluster.node(1 - lost);
            survivor.createBucket(
                    "carts",
                    BucketOptions.builder()
                            .replicas(6)
                            .readQuorum(2)
                            .writeQuorum(2)
                            .build());
            survivor.createBucket(
                    "owners", BucketOptions.builder().linearizable().replicas(6).build());
            for (int key = 0; key < KEYS; key++) {
                carts(cluster.node(key % 6)).put("key-" + key, "book");
            }
            owners(survivor).putIfAbsent("shop", "alice");
            cluster.awaitConvergence();

            IntStream.of(lost, lost + 2, lost + 4).forEach(cluster::stop);
            await().until(() -> survivor.status().members().stream()
                    .filter(member -> member.zone().equals(ZONES.get(lost)))
                    .noneMatch(member -> member.liveness() == Liveness.ALIVE));
            assertThat(survivor.planRemoveZone(ZONES.get(lost)).losses()).isEmpty();
            survivor.removeZone(ZONES.get(lost));
            cluster.awaitBalance();

            assertThat(survivor.status().members())
                    .extracting(MemberStatus::zone)
                    .containsOnly(ZONES.get(1 - lost));
            IntStream.of(1 - lost, 3 - lost, 5 - lost)
                    .forEach(index -> cluster.node(index).acceptLoss("owners", OptionalInt.empty()));
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(owners(survivor).get("shop").map(Held::value))
                            .contains("alice"));

            Whorl restored = cluster.node(cluster.join(ZONES.get(lost), 1));
            cluster.awaitBalance();
            for (int key = 0; key < KEYS; key++) {
                assertThat(carts(restored).get("key-" + key)).contains("book");
            }
        }
    }

    @Test
    void rejects_a_zone_that_responds_and_one_that_does_not_exist() {
        try (TestCluster cluster =
                TestCluster.builder(2).zones("berlin", "paris").partitions(4).start()) {
            assertThatExceptionOfType(ChangeRefusedException.class)
                    .isThrownBy(() -> cluster.node(0).removeZone("paris"))
                    .withMessageContaining("responds, so it is not lost");
            assertThatExceptionOfType(ChangeRefusedException.class)
                    .isThrownBy(() -> cluster.node(0).removeZone("berlin"))
                    .withMessageContaining("is this node itself");
            assertThatExceptionOfType(ChangeRefusedException.class)
                    .isThrownBy(() -> cluster.node(0).removeZone("rome"))
                    .withMessageContaining("the zones are [berlin, paris]");
        }
    }

    private static int zoneWithMostVoters(TestCluster cluster) {
        List<String> voters = cluster.node(0).status().voters();
        return IntStream.of(0, 2, 4)
                        .allMatch(index -> voters.contains(cluster.node(index).nodeId()))
                ? 0
                : 1;
    }

    private static Bucket<String, String> carts(Whorl node) {
        return node.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    private static Registers<String, String> owners(Whorl node) {
        return node.registers("owners", Codec.utf8(), Codec.utf8());
    }
}
