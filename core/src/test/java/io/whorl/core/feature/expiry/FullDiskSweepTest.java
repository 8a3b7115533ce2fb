package io.whorl.core.feature.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Conflicts;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the expiry of values on nodes whose disks are all full. */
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_member_that_is_down_delays_the_sweep_only_without_an_expiry_of_the_bucket(boolean hasExpiry) {
        BucketOptions.Builder options = BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS);
        BucketDefinition sessions =
                writer.bucket("sessions", (hasExpiry ? options.expireAfter(Duration.ofSeconds(40)) : options).build());
        writer.write(
                sessions, "k", Mutation.put(new byte[1], writer.node.clock().lower() + 40_000), 3);
        fill();
        nodes.get(2).kill();

        world.run(90_000);

        assertThat(writer.storage.entries(Space.RECORDS)).hasSize(hasExpiry ? 0 : 1);
    }

    private void addAndFill(int millisToLive) {
        writer.write(bucket, "k", Mutation.addition(1, writer.node.clock().lower() + millisToLive), 3);
        fill();
    }

    private void fill() {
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
