package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.Test;

class MissingZoneCheckTest {
    private final TestWorld world = new TestWorld(5);

    @Test
    void a_node_without_a_zone_is_rejected_and_joins_with_the_same_disk_once_it_has_one() {
        WorldNode joiner = joinWithoutZone("berlin", "paris", "milan");
        assertThat(joiner.ready).isFalse();
        assertThat(world.sent)
                .anyMatch(sent -> sent.envelope().message() instanceof ClusterMessage.JoinRejected rejected
                        && rejected.reason().contains("Set its zone to one of [berlin, milan, paris]"));
        assertThat(world.node(0).node.state().orElseThrow().members()).hasSize(3);

        joiner.kill();
        joiner.options = config -> config.with(NodeOptions.ZONE, "paris");
        joiner.start();
        world.until(() -> joiner.ready);
        assertThat(joiner.node.state().orElseThrow().zoneOf(joiner.id())).isEqualTo("paris");
    }

    @Test
    void a_cluster_that_has_a_member_without_a_zone_accepts_another() {
        assertThat(joinWithoutZone("berlin", "paris", "").ready).isTrue();
    }

    private WorldNode joinWithoutZone(String... zones) {
        for (int i = 0; i < zones.length; i++) {
            String zone = zones[i];
            world.node(i).options = config -> config.with(NodeOptions.ZONE, zone);
        }
        WorldNode first = world.cluster(zones.length).get(0);
        WorldNode joiner = world.node(zones.length);
        joiner.contacts(first, joiner).start();
        world.run(5_000);
        return joiner;
    }
}
