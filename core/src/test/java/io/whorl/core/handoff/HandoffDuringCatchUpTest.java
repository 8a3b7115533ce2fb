package io.whorl.core.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.HintMessage.HandoffRequest;
import io.whorl.core.message.HintMessage.HandoffResponse;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestWorld;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica node returns, and has missed writes that both its peers and the hints have. */
class HandoffDuringCatchUpTest {
    private static final int WRITES = 200;
    private static final long SYNC_MILLIS = 20;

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
        keys.subList(0, WRITES).forEach(key -> cluster.coordinator.put(cluster.bucket, key, "v"));
        world.run(100);
        cluster.fallback = IntStream.range(0, 5)
                .mapToObj(world::node)
                .filter(node -> node.storage.entries(Space.HINTS).size() == WRITES)
                .findFirst()
                .orElseThrow();
        world.holds = message -> message.is(HandoffRequest.class);
    }

    @Test
    void only_the_hints_that_anti_entropy_has_not_delivered_cost_a_lookup() {
        String onlyInHint = keys.get(WRITES);
        cluster.storeHint(onlyInHint, 1);
        world.heal();
        world.run(3_000);
        int reads = cluster.target.storage.reads;

        releaseHints();
        world.until(() -> cluster.hints() == 0);

        assertThat(cluster.target.storage.reads - reads).isLessThan(WRITES / 10);
        assertThat(cluster.valuesAtTarget(onlyInHint)).containsExactly("v1");
        assertWritesSurviveACrash();
    }

    @Test
    void hints_slow_down_for_anti_entropy_but_do_not_wait_for_it() {
        world.loses = message -> message.is(TransferMessage.PullResponse.class);
        world.heal();
        world.run(3_000);
        cluster.target.storage.holdsSyncs = true;

        releaseHints();
        world.run(SYNC_MILLIS);
        cluster.target.storage.holdsSyncs = false;
        cluster.target.storage.finishSyncs();
        world.until(() -> cluster.hints() == 0);

        HandoffResponse first = world.sent.stream()
                .filter(message -> message.is(HandoffResponse.class))
                .map(message -> (HandoffResponse) message.envelope().message())
                .findFirst()
                .orElseThrow();
        assertThat(first.pauseNanos()).isGreaterThan(5 * SYNC_MILLIS * TestWorld.MILLISECOND);
        assertWritesSurviveACrash();
    }

    private void releaseHints() {
        world.holds = message -> false;
        world.release();
    }

    private void assertWritesSurviveACrash() {
        world.isolate(cluster.target);
        cluster.target.crash();
        cluster.target.start();
        world.run(100);
        assertThat(keys.subList(0, WRITES))
                .allSatisfy(key -> assertThat(cluster.valuesAtTarget(key)).containsExactly("v"));
    }
}
