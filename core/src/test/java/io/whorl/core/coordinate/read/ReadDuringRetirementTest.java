package io.whorl.core.coordinate.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a read during which the cluster retires the actors of a restarted node. */
class ReadDuringRetirementTest {
    private final TestWorld world = new TestWorld(6);

    @Test
    void a_read_with_responses_from_before_and_after_a_retirement_is_repeated() {
        for (int i = 0; i < 3; i++) {
            world.node(i).options = config -> config.with(NodeOptions.RETIREMENT_THRESHOLD, 1)
                    .withNanos(NodeOptions.RETIREMENT_INTERVAL, 2_000 * TestWorld.MILLISECOND);
        }
        List<WorldNode> nodes = world.cluster(3);
        WorldNode reader = nodes.get(0);
        WorldNode writer = nodes.get(1);
        BucketDefinition bucket = reader.bucket("b", BucketOptions.defaults());
        world.run(3_000);
        writer.put(bucket, "k", "v");
        world.run(5_000);
        writer.crash();
        writer.start();
        world.until(() -> retirements(reader).freeze().isPresent());

        world.holds = message -> message.is(ReplicaMessage.Read.class);
        RecordingCallback<ReadResult> read = reader.read(bucket, "k", 3);
        world.until(() -> retirements(reader).retired().latestNumber() > 0);
        world.run(10);
        assertThat(read.isDone()).isFalse();
        world.holds = message -> false;
        long requests = world.count(ReplicaMessage.Read.class);
        world.release();
        world.until(read::isDone);

        assertThat(read.failure).isNull();
        assertThat(read.result.siblings()).hasSize(1);
        assertThat(world.count(ReplicaMessage.Read.class) - requests).isEqualTo(2);
    }

    private static RetirementState retirements(WorldNode node) {
        return node.node.state().orElseThrow().retirement();
    }
}
