package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which missing members {@link LastCopyCheck} takes for a sloppy quorum. */
class CutOffMembersTest {
    /** A leaving member is no fallback node, so it counts only in the partitions that it owns. */
    @Test
    void a_leaving_member_and_another_are_a_quorum_whichever_partitions_it_owns() {
        List<Member> members = IntStream.rangeClosed(1, 6)
                .mapToObj(number -> Member.of(new NodeId(number), new Address("n" + number, 1)))
                .toList();
        ClusterState state = ClusterState.bootstrap(new ClusterId(1), "test", members, 8, List.of())
                .after(new ClusterChange.CreateBucket("b", BucketOptions.defaults()))
                .state();
        NodeId other = members.get(0).id();

        for (Member leaving : members.subList(1, 6)) {
            List<NodeId> missing = List.of(leaving.id(), other);
            LastCopyCheck check = new LastCopyCheck(
                    state.after(new ClusterChange.Leave(leaving.id())).state(),
                    leaving.id(),
                    node -> !missing.contains(node),
                    false);

            assertThat(check.objectionOfSloppyQuorum(missing))
                    .as("without %s", missing)
                    .isPresent();
        }
    }
}
