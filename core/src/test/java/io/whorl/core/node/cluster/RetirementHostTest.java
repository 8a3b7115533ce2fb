package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.membership.MembershipStore;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.RetirementMessage;
import io.whorl.core.message.RetirementMessage.FreezeReport;
import io.whorl.core.message.RetirementMessage.FreezeReportRequest;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetirementHostTest {

    private static final long REQUEST = 77;

    private final TestWorld world = new TestWorld(1);
    private final List<WorldNode> nodes = world.cluster(2);
    private final WorldNode node = nodes.get(0);

    @Test
    void a_node_reports_only_for_the_freeze_that_it_knows() {
        long freeze = freeze(5);

        assertThat(reports(freeze + 1)).isEmpty();
        assertThat(reports(freeze)).extracting(FreezeReport::complete).containsExactly(true);
    }

    @Test
    void a_running_incarnation_does_not_agree_to_its_own_retirement() {
        assertThat(reports(freeze(node.node.incarnation())))
                .extracting(FreezeReport::complete)
                .containsExactly(false);
    }

    @Test
    void a_report_is_incomplete_if_one_lane_cannot_store_its_part() {
        node.put(node.bucket("b", BucketOptions.defaults()), "k", "v");
        long ended = node.node.incarnation();
        node.kill();
        node.start();
        world.until(() -> node.ready);
        long freeze = freeze(ended);
        node.storage.full = true;

        assertThat(reports(freeze)).extracting(FreezeReport::complete).containsExactly(false);
    }

    @Test
    void a_node_stores_durably_that_it_has_reported() {
        long freeze = freeze(5);
        assertThat(reports(freeze)).hasSize(1);

        node.crash();

        assertThat(new MembershipStore(node.storage).reported()).contains(freeze);
    }

    private long freeze(long incarnation) {
        world.loses = message -> message.is(RetirementMessage.class);
        RecordingCallback<ClusterState> frozen = node.change(new ClusterChange.FreezeIncarnations(
                List.of(incarnation), node.node.state().orElseThrow().memberIds()));
        world.until(frozen::isDone);
        world.run(50);
        return frozen.result.epoch();
    }

    private List<FreezeReport> reports(long freeze) {
        world.sent.clear();
        node.receive(
                nodes.get(1),
                new Envelope(
                        node.node.incarnation(),
                        node.node.state().orElseThrow().epoch(),
                        new FreezeReportRequest(REQUEST, freeze, List.of())));
        world.run(50);
        return world.sent.stream()
                .filter(sent -> sent.is(FreezeReport.class))
                .map(sent -> (FreezeReport) sent.envelope().message())
                .filter(report -> report.request() == REQUEST)
                .toList();
    }
}
