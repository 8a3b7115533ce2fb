package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how often a shard runs anti-entropy under a light, steady load. The observer coordinates no write, so only the events
 * of its shard can tell it of a failure. Its rounds are counted as its summaries to the writer.
 */
class RepairIntervalTest {
    private static final int WINDOW_SECONDS = 10;

    private final TestWorld world = new TestWorld(5);
    private WorldNode writer;
    private WorldNode observer;
    private WorldNode third;
    private BucketDefinition bucket;

    @BeforeEach
    void reach_a_steady_load() {
        for (int i = 0; i < 3; i++) {
            world.node(i).lanes = 1;
            world.node(i).options = config -> config.with(NodeOptions.PARTITIONS, 1);
        }
        List<WorldNode> nodes = world.cluster(3);
        writer = nodes.get(0);
        observer = nodes.get(1);
        third = nodes.get(2);
        bucket = writer.bucket("b", BucketOptions.defaults());
        assertRoundsBecomeRare();
    }

    @Test
    void the_loss_and_the_return_of_a_connection_each_restore_the_interval() {
        world.cut(observer, third);
        assertRoundsInEveryInterval();
        assertRoundsBecomeRare();

        world.heal();
        assertRoundsInEveryInterval();
        assertRoundsBecomeRare();
    }

    @Test
    void a_missed_write_restores_the_interval() {
        world.loses = message -> message.to() == observer && message.is(ReplicaMessage.Replicate.class);
        writer.put(bucket, "missed", "v");
        world.run(100);
        world.loses = message -> false;
        for (int second = 0; second < WINDOW_SECONDS && world.count(TransferMessage.Pull.class) == 0; second++) {
            runLoad(1);
        }

        assertRoundsInEveryInterval();
        assertRoundsBecomeRare();
    }

    @Test
    void a_new_cluster_state_restores_the_interval() {
        writer.bucket("other", BucketOptions.defaults());

        assertRoundsInEveryInterval();
        assertRoundsBecomeRare();
    }

    /** An interval lasts a second, and up to a quarter more. */
    private void assertRoundsInEveryInterval() {
        assertThat(roundsInWindow()).isGreaterThanOrEqualTo(WINDOW_SECONDS * 4 / 5);
    }

    private void assertRoundsBecomeRare() {
        runLoad(2 * WINDOW_SECONDS);
        assertThat(roundsInWindow()).isLessThanOrEqualTo(WINDOW_SECONDS / 5);
    }

    private long roundsInWindow() {
        world.sent.clear();
        runLoad(WINDOW_SECONDS);
        return world.sent.stream()
                .filter(message -> message.from() == observer && message.to() == writer)
                .filter(message -> message.is(RepairMessage.Summary.class))
                .count();
    }

    private void runLoad(int seconds) {
        for (int i = 0; i < 5 * seconds; i++) {
            assertThat(writer.put(bucket, "k", "v").failure).isNull();
            world.run(200);
        }
    }
}
