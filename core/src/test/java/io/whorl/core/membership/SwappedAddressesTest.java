package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.Member;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a restart after which members have each other's addresses, as on a platform that reuses addresses. */
class SwappedAddressesTest {
    @ParameterizedTest(name = "{0} of 3 members")
    @ValueSource(ints = {2, 3})
    void the_cluster_learns_the_new_addresses(int moved) {
        TestWorld world = new TestWorld(3);
        List<WorldNode> nodes = world.cluster(3);
        world.run(1_000);
        List<TestStorage> disks = nodes.stream().map(node -> node.storage).toList();
        nodes.forEach(WorldNode::kill);
        for (int i = 0; i < moved; i++) {
            nodes.get(i).storage = disks.get((i + 1) % moved);
        }

        nodes.forEach(node -> node.contacts(nodes.toArray(WorldNode[]::new)).start());
        world.run(30_000);

        ClusterState state = nodes.get(0).node.state().orElseThrow();
        assertThat(nodes)
                .allSatisfy(node ->
                        assertThat(state.member(node.id()).map(Member::address)).contains(node.address));
    }
}
