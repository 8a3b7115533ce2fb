package io.whorl.core.coordinate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Durability;
import io.whorl.api.Outcome;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FallbackPutTest extends OnePartitionFixture {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_hint_of_a_leaving_coordinator_does_not_count(boolean isLeaving) {
        start(2, quorums(1, 1, 1));
        WorldNode fallback = nodes.get(1);
        world.isolate(fallback);
        if (isLeaving) {
            apply(new ClusterChange.Leave(fallback.id()));
            inform(fallback);
        }

        assertThat(Optional.ofNullable(fallback.put(bucket, "k", "v").failure).map(Failure::kind))
                .isEqualTo(isLeaving ? Optional.of(FailureType.QUORUM_UNAVAILABLE) : Optional.empty());
    }

    @Test
    void a_write_is_not_stored_after_its_deadline() {
        start(2, quorums(1, 1, 1));
        ShardContext fallback = shard(nodes.get(1));
        RecordingCallback<WriteResult> write = new RecordingCallback<>();

        FallbackPut.begin(
                fallback,
                new RequestParameters(replicaId(), bucket, KEY, 1, false, true, 1, fallback.now()),
                PUT,
                write);

        assertThat(fallback.hints().hasHints(replicaId())).isFalse();
        assertThat(write.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_write_during_which_a_move_begins_needs_a_stored_hint_for_the_new_owner(boolean isFull) {
        start(
                3,
                BucketOptions.builder().replicas(1).durability(Durability.FSYNC).build());
        beginLeave();
        WorldNode fallback = nodes.get(node(move().incoming().orElseThrow()) == nodes.get(1) ? 2 : 1);
        world.isolate(fallback);
        fallback.storage.holdsSyncs = true;
        inform(fallback);
        fallback.storage.finishSyncs();

        // The new state is durable, but has not reached the lane yet.
        assertThat(shard(fallback).epoch()).isLessThan(state.epoch());
        RecordingCallback<WriteResult> write = new RecordingCallback<>();
        FallbackPut.begin(
                shard(fallback),
                new RequestParameters(replicaId(), bucket, KEY, 1, false, true, 1, world.now() + WorldNode.TIMEOUT),
                PUT,
                write);
        fallback.storage.full = isFull;
        world.until(() -> shard(fallback).epoch() == state.epoch());
        fallback.storage.holdsSyncs = false;
        fallback.storage.finishSyncs();
        world.until(write::isDone);

        assertThat(write.failure != null).as("the write has failed").isEqualTo(isFull);
    }
}
