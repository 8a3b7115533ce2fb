package io.whorl.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.ClusterMember;
import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.testkit.TestCluster;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterCommandTest {
    @Test
    void finds_a_member_by_an_address_that_the_cluster_state_lacks() {
        try (TestCluster cluster = TestCluster.builder(1).overTcp().start()) {
            Whorl node = cluster.node(0);
            ClusterMember copied = new ClusterMember(node.nodeId(), "unknown-" + node.nodeId() + ":0", false, true);
            WhorlClient client = (WhorlClient) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {WhorlClient.class},
                    (proxy, method, arguments) -> method.getName().equals("members") ? List.of(copied) : node);

            assertThat(ClusterCommand.findMember(client, node.address())).isEqualTo(copied);
            assertThatThrownBy(() -> ClusterCommand.findMember(client, "shop-9:7701"))
                    .hasMessageStartingWith("no member matches shop-9:7701");
        }
    }
}
