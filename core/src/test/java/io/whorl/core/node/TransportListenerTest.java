package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.DataMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Transport;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransportListenerTest {

    private final TestWorld world = new TestWorld(1);
    private final List<Transport.Sink> sinks = new ArrayList<>();

    @Test
    void a_member_names_its_cluster_while_it_still_checks_its_new_address() {
        WorldNode member = world.cluster(2).get(0);
        ClusterId cluster = member.node.state().orElseThrow().id();
        member.kill();
        WorldNode moved = world.node(2);
        moved.storage = member.storage;
        moved.onTransportStart = sinks::add;
        world.isolate(moved);
        moved.start();
        world.run(100);

        assertThat(moved.node.state()).isEmpty();
        assertThat(sinks.get(0).hello().cluster()).contains(cluster);
    }

    @Test
    void members_that_have_recovered_separately_name_their_origin_and_reject_each_other() {
        world.node(0).onTransportStart = sinks::add;
        List<WorldNode> nodes = world.cluster(3);
        long origin = sinks.get(0).hello().lineage();
        nodes.forEach(world::isolate);
        world.run(10_000);
        for (WorldNode node : nodes.subList(0, 2)) {
            RecordingCallback<ClusterState> recovery = new RecordingCallback<>();
            node.node.changeSubmitter().recoverFrom(List.of(node.id()), WorldNode.TIMEOUT, recovery);
            world.until(recovery::isDone);
            assertThat(recovery.failure).isNull();
        }
        world.heal();

        assertThat(sinks.get(0).hello().previousLineage()).contains(origin);
        assertThat(world.connect(nodes.get(0), nodes.get(1))).isFalse();
        assertThat(world.rejections).anyMatch(reason -> reason.contains("same recovery"));
    }

    @Test
    void a_message_for_another_incarnation_is_dropped() {
        List<WorldNode> nodes = world.cluster(2);
        WorldNode node = nodes.get(0);
        long own = node.node.incarnation();

        for (long incarnation : List.of(own + 1, own)) {
            node.receive(nodes.get(1), new Envelope(incarnation, 0, new DataMessage.DataReportRequest(7)));
            world.run(10);
            assertThat(world.count(DataMessage.DataReport.class)).isEqualTo(incarnation == own ? 1 : 0);
        }
    }
}
