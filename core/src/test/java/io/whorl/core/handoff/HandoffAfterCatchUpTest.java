package io.whorl.core.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.meter.Counter;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica node returns, and has missed writes that both its peers and the hints have. */
class HandoffAfterCatchUpTest {
    private static final int WRITES = 200;

    private final TestWorld world = new TestWorld(7);
    private final FallbackCluster cluster = new FallbackCluster(world);
    private List<String> keys;

    @BeforeEach
    void missWrites() {
        HintOptions usual = HintOptions.DEFAULT;
        HintOptions smallBatches =
                new HintOptions(usual.bytesPerTarget(), usual.bytes(), usual.interval(), usual.delay(), 1 << 10);
        cluster.start(config -> config.with(NodeOptions.HINTS, smallBatches));
        ReplicaId replica = cluster.replica(cluster.key("k"));
        keys = IntStream.range(0, Integer.MAX_VALUE)
                .mapToObj(i -> "k" + i)
                .filter(key -> cluster.replica(key).equals(replica))
                .limit(WRITES + 1)
                .toList();
        world.isolate(cluster.target);
        world.run(10_000);
        for (String key : keys.subList(0, WRITES)) {
            cluster.coordinator.put(cluster.bucket, key, "v");
            world.run(10);
        }
        assertThat(hints()).isEqualTo(WRITES);
        world.holds = message -> message.is(TransferMessage.PullResponse.class);
    }

    @Test
    void hints_wait_for_anti_entropy_and_are_then_removed_without_being_sent() {
        world.heal();
        world.run(3_000);
        assertThat(hints()).isGreaterThan(WRITES / 2);

        finishCatchUp();

        assertThat(cluster.target.node.meters().get(Counter.HINTS_TAKEN_OVER)).isLessThan(WRITES / 4);
        assertAllWritesSurviveACrash();
    }

    @Test
    void the_only_copy_of_a_write_is_delivered_from_among_covered_hints() {
        String key = keys.get(WRITES);
        WorldNode holder = nodes().filter(node -> hintsOf(node) > 0).findFirst().orElseThrow();
        cluster.fallback = holder;
        cluster.storeHint(key, 1);
        assertThat(hintsOf(holder)).isEqualTo(WRITES + 1);
        world.holds = message -> message.is(HintMessage.HandoffRequest.class);
        world.heal();
        world.run(3_000);

        finishCatchUp();

        assertThat(cluster.valuesAtTarget(key)).containsExactly("v1");
    }

    @Test
    void hints_are_delivered_if_anti_entropy_does_not_finish() {
        world.heal();
        world.run(70_000);

        assertThat(hints()).isZero();
        assertAllWritesSurviveACrash();
    }

    private void finishCatchUp() {
        world.holds = message -> false;
        world.release();
        world.until(() -> hints() == 0);
    }

    private void assertAllWritesSurviveACrash() {
        world.isolate(cluster.target);
        cluster.target.crash();
        cluster.target.start();
        world.run(100);
        assertThat(keys.subList(0, WRITES))
                .allSatisfy(key -> assertThat(cluster.valuesAtTarget(key)).containsExactly("v"));
    }

    private Stream<WorldNode> nodes() {
        return IntStream.range(0, 5).mapToObj(world::node);
    }

    private long hints() {
        return nodes().mapToLong(HandoffAfterCatchUpTest::hintsOf).sum();
    }

    private static long hintsOf(WorldNode node) {
        return node.storage.entries(Space.HINTS).size();
    }
}
