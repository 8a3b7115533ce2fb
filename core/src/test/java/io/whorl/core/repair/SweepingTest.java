package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Conflicts;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.Write;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.TestNode;
import io.whorl.core.testing.World;
import org.junit.jupiter.api.Test;

class SweepingTest {

    @Test
    void a_replica_that_lacks_a_write_for_a_moment_does_not_keep_what_has_expired_for_another_minute() {
        World world = new World(4);
        for (int i = 0; i < 3; i++) {
            world.node(i).options = builder -> builder.partitions(1);
        }
        TestNode writer = world.cluster(3).get(0);
        TestNode late = world.node(2);
        BucketDefinition bucket = writer.bucket(
                "b",
                BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS).build());
        long longAgo = writer.node.clock().lower() - 300_000;
        writer.write(bucket, "expired", new Write(TestNode.bytes("v"), null, longAgo), 0);
        world.run(55_000);
        world.loses = message -> message.to() == late
                && (message.is(ReplicaMessage.Replicate.class) || message.is(ReplicaMessage.PullAnswer.class));
        writer.delete(bucket, "other");
        world.run(6_000);
        assertThat(writer.storage.entries(Space.RECORDS)).isEmpty();
        assertThat(late.storage.entries(Space.RECORDS)).hasSize(1);

        world.loses = message -> false;
        world.run(10_000);

        assertThat(late.storage.entries(Space.RECORDS)).isEmpty();
    }
}
