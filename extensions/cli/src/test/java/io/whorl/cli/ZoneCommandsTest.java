package io.whorl.cli;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.testkit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ZoneCommandsTest {
    @Test
    void a_lost_zone_is_shown_by_status_and_removed_with_one_command() {
        try (TestCluster cluster = TestCluster.builder(3)
                .zones("berlin", "paris")
                .overTcp()
                .partitions(4)
                .start()) {
            CommandRunner whorl = CommandRunner.with("--at", cluster.node(1).address(), "--cluster", "test");
            whorl.run("bucket", "create", "carts");
            assertThat(whorl.run("plan", "rebalance").out()).contains("0 moves");
            assertThat(whorl.run("rebalance").code()).isZero();
            assertThat(whorl.run("status").out()).contains("cluster level 7", "zone berlin: 2 of 2 members respond");

            cluster.stop(0);
            cluster.stop(2);
            assertThat(whorl.run("status").out()).contains("zone berlin is away");
            assertThat(whorl.run("plan", "remove", "--zone", "berlin").out()).startsWith("plan on epoch");
            assertThat(whorl.run("remove-zone", "berlin").err()).contains("two clusters");
            await().untilAsserted(() -> assertThat(
                            whorl.run("remove-zone", "berlin", "--yes").out())
                    .isEqualTo("removed zone berlin\n"));
        }
    }
}
