package io.whorl.testkit;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.MemberStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ZoneLinksTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.builder(3).zones("a", "b", "c").extension();

    private List<String> zonesReachedBy(int index) {
        return cluster.node(index).status().members().stream()
                .filter(member -> !member.local() && member.connected())
                .map(MemberStatus::zone)
                .toList();
    }

    @Test
    void a_cut_separates_only_its_two_zones_and_lasts_until_it_is_healed() {
        cluster.splitZones("a", "b");
        assertThat(zonesReachedBy(0)).containsExactly("c");
        assertThat(zonesReachedBy(2)).containsExactlyInAnyOrder("a", "b");

        cluster.heal();
        assertThat(zonesReachedBy(0)).containsExactlyInAnyOrder("b", "c");
    }

    @Test
    void a_cut_applies_to_a_node_that_joins_later() {
        cluster.splitZones("a", "b");
        assertThat(zonesReachedBy(cluster.join("b", 1))).containsExactlyInAnyOrder("b", "c");
    }

    @Test
    @Tag("slow")
    void a_probe_across_a_slow_link_takes_the_latency_twice() {
        Duration latency = Duration.ofMillis(20);
        cluster.slowZones("a", "b", latency);
        await().until(() -> cluster.node(0).status().members().stream()
                .filter(member -> member.zone().equals("b"))
                .flatMap(member -> member.roundTrip().stream())
                .anyMatch(roundTrip -> roundTrip.compareTo(latency.multipliedBy(2)) >= 0));
    }

    @Test
    void the_metrics_show_the_traffic_between_zones_and_the_writes_that_a_cut_holds_back() {
        Bucket<String, String> carts = cluster.node(0).bucket("carts", Codec.utf8(), Codec.utf8());
        cluster.splitZones("a", "b");
        carts.put("alice", "x".repeat(10_000));
        assertThat(cluster.node(2).metrics().counters().get("bytes_from_other_zones"))
                .isGreaterThan(10_000);
        await().until(() -> cluster.node(0).metrics().gauges().get("events_ahead_of_zones") == 1);

        cluster.heal();
        await().until(() -> cluster.node(0).metrics().gauges().get("events_ahead_of_zones") == 0);
    }

    @Test
    void rejects_an_unknown_zone_and_a_link_within_one_zone() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.splitZones("a", "d"))
                .withMessage("there is no zone \"d\"; the zones are [a, b, c]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.slowZones("a", "a", Duration.ofMillis(1)))
                .withMessageContaining("two different zones");
    }
}
