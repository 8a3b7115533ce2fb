package io.whorl.core.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.Test;

class BufferingTransportTest {
    private final TestWorld world = new TestWorld(7);

    @Test
    void buffers_the_messages_of_a_request_while_the_connection_is_full_and_sends_them_once() {
        BucketDefinition bucket = cluster();
        WorldNode writer = world.node(0);
        writer.connectionsFull = true;
        RecordingCallback<WriteResult> write = writer.write(bucket, "key", Mutation.put(new byte[10], 0), 3);
        world.run(50);
        assertThat(write.isDone()).isFalse();
        writer.connectionsFull = false;
        world.until(write::isDone);
        assertThat(write.failure).isNull();
        assertThat(world.sent.stream()
                        .filter(message -> message.from() == writer && message.is(ReplicaMessage.Replicate.class))
                        .count())
                .isEqualTo(2);
    }

    @Test
    void buffers_a_message_no_longer_than_the_timeout_of_its_request() {
        BucketDefinition bucket = cluster();
        WorldNode writer = world.node(0);
        writer.connectionsFull = true;
        RecordingCallback<WriteResult> write = writer.write(bucket, "key", Mutation.put(new byte[10], 0), 3);
        world.until(write::isDone);
        assertThat(write.failure).isNotNull();
        writer.connectionsFull = false;
        world.run(100);
        assertThat(world.count(ReplicaMessage.Replicate.class)).isZero();
    }

    private BucketDefinition cluster() {
        world.cluster(3);
        BucketDefinition bucket =
                world.node(0).bucket("b", BucketOptions.builder().replicas(3).build());
        world.run(1_000);
        return bucket;
    }
}
