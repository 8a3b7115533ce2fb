package io.whorl.core.coordinate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.InboxLimits;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.runtime.LaneProbes;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import org.junit.jupiter.api.Test;

/** Tests requests while one replica node is connected, but slow or stalled. */
class SickReplicaTest extends KeyRaceFixture {

    @Test
    void gets_stop_asking_a_slow_replica() {
        start(BucketOptions.builder());
        world.delays = message -> message.to() == first || message.from() == first ? 150 * TestWorld.MILLISECOND : 0;
        readOnHealthyNodes();
        world.sent.clear();

        readOnHealthyNodes();

        assertThat(world.sent)
                .filteredOn(message -> message.is(ReplicaMessage.Read.class) && message.to() == first)
                .isNotEmpty()
                .allMatch(message -> LaneProbes.isProbe(message.envelope().message()));
    }

    private void readOnHealthyNodes() {
        for (int i = 0; i < 100; i++) {
            assertThat(second.values(bucket, KEY, 2)).containsExactly("book");
            assertThat(third.values(bucket, KEY, 2)).containsExactly("book");
            world.run(30);
        }
    }

    @Test
    void a_delete_needs_only_its_quorum_in_a_bucket_without_updates() {
        start(BucketOptions.builder());
        BucketDefinition plain = first.bucket("plain", BucketOptions.defaults());
        world.run(3_000);
        world.holds = message -> message.to() == first;

        RecordingCallback<WriteResult> withoutUpdates = second.write(plain, KEY, Mutation.delete(), 0);
        RecordingCallback<WriteResult> withUpdates = second.write(bucket, KEY, Mutation.delete(), 0);
        world.run(20);

        assertThat(withoutUpdates.result).isNotNull();
        assertThat(withUpdates.isDone()).isFalse();
    }

    @Test
    void a_hanging_lane_is_passed_over_although_its_inbox_is_full() {
        for (int i = 0; i < 3; i++) {
            world.node(i).options = config -> config.with(NodeOptions.INBOX, new InboxLimits(4, 1 << 20));
        }
        start(BucketOptions.builder());
        first.taskNanos = 60_000 * TestWorld.MILLISECOND;
        for (int i = 0; i < 200; i++) {
            second.put(bucket, KEY, "book");
            world.run(10);
        }

        assertThat(await(update(second, "book+pen", read(second, 2))).failure).isNull();
    }

    @Test
    void a_delete_that_leaves_a_damaged_replica_does_not_fence_its_key_there() {
        start(BucketOptions.builder());
        world.run(10_000);
        first.storage.entries(Space.RECORDS).firstEntry().getValue()[3] ^= 1;
        assertThat(first.delete(bucket, KEY).failure).isNull();
        world.run(60_000);
        second.put(bucket, KEY, "lamp");

        assertThat(await(update("lamp+pen", read(first, 3))).failure).isNull();
    }
}
