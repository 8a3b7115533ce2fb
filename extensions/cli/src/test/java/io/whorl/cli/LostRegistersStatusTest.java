package io.whorl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.testkit.TestCluster;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests what {@code whorl status} says about registers that have lost their majority. */
class LostRegistersStatusTest {
    @Test
    void status_names_the_command_that_makes_the_registers_available_again() {
        try (TestCluster cluster =
                TestCluster.builder(3).partitions(8).overTcp().start()) {
            Whorl node = cluster.node(0);
            node.registers("tokens", Codec.utf8(), Codec.int64()).putIfAbsent("a", 1L);
            cluster.lose(1);
            cluster.lose(2);
            node.recoverFrom(Set.of(node.nodeId()));
            cluster.awaitBalance();
            CommandRunner whorl = CommandRunner.with("--at", node.address(), "--cluster", "test", "--timeout", "120");

            var status = whorl.run("status");

            assertThat(status.code()).isEqualTo(7);
            assertThat(status.out())
                    .contains("DATA IS LOST in [tokens]", "'whorl accept-loss " + node.address() + " tokens'")
                    .doesNotContain("healthy");
        }
    }
}
