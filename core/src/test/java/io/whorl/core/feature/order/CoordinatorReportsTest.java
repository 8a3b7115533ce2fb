package io.whorl.core.feature.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the reports for which the delete of a counter waits, after it has reached its quorum. */
class CoordinatorReportsTest extends OnePartitionFixture {
    @BeforeEach
    void begin() {
        start(3, BucketOptions.builder().counters().build());
    }

    @Test
    void a_delete_is_sent_to_a_replica_that_connects_before_the_quorum() {
        WorldNode coordinator = nodes.get(0);
        WorldNode late = nodes.get(2);
        world.cut(coordinator, late);
        world.holds = message -> message.is(ReplicaMessage.Acknowledge.class);
        RecordingCallback<WriteResult> delete = coordinator.write(bucket, "k", Mutation.delete(), 0);
        world.until(() -> !world.held.isEmpty());
        world.heal();
        world.connect(coordinator, late);
        world.holds = message -> false;
        world.release();
        world.until(delete::isDone);

        assertThat(delete.failure).isNull();
        assertThat(world.sent)
                .anyMatch(message -> message.from() == late && message.is(ReplicaMessage.Acknowledge.class));
    }
}
