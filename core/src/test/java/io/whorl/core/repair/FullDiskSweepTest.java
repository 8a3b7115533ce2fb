package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the expiry of counters on nodes whose disks are all full. */
class FullDiskSweepTest {
    private final TestWorld world = new TestWorld(4);
    private final List<WorldNode> nodes = world.cluster(3);
    private final WorldNode writer = nodes.get(0);
    private final BucketDefinition bucket =
            writer.bucket("b", BucketOptions.builder().counters().build());

    @ParameterizedTest
    @ValueSource(ints = {10_000, 30_000, 50_000})
    void counters_are_swept_well_within_two_minutes(int millisToLive) {
        addAndFill(millisToLive);

        world.run(millisToLive + 90_000);

        assertThat(nodes)
                .allSatisfy(
                        node -> assertThat(node.storage.entries(Space.RECORDS)).isEmpty());
    }

    @Test
    void counters_stay_while_a_peer_may_have_extended_them() {
        addAndFill(30_000);
        nodes.get(2).kill();

        world.run(300_000);

        assertThat(writer.storage.entries(Space.RECORDS)).hasSize(1);
    }

    private void addAndFill(int millisToLive) {
        writer.write(bucket, "k", Mutation.addition(1, writer.node.clock().lower() + millisToLive), 3);
        world.run(5_000);
        nodes.forEach(node -> node.storage.full = true);
        nodes.forEach(node -> node.write(bucket, "rejected", Mutation.addition(1, 0), 0));
        world.run(100);
        for (WorldNode node : nodes) {
            node.storage.full = false;
            node.storage.onlyReserveLeft = true;
        }
    }
}
