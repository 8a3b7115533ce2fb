package io.whorl.core.feature.register.replica;

import static io.whorl.core.message.RegisterMessage.RegisterOperationType.GET;
import static io.whorl.core.message.RegisterMessage.RegisterOperationType.PUT_IF_ABSENT;
import static io.whorl.core.message.RegisterMessage.RegisterOperationType.REMOVE;
import static io.whorl.core.message.RegisterMessage.RegisterOperationType.REPLACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.feature.register.GetPurpose;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.node.request.KeyRequest.RegisterRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.spi.StorageException;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what an operation that may have been sent before learns about a register that has changed since. */
class RegisterRetryTest {
    private static final byte[] KEY = WorldNode.bytes("seat");
    private static final long RETRIED = -7;

    private final TestWorld world = new TestWorld(3);
    private final List<WorldNode> nodes = world.cluster(3);
    private final BucketDefinition bucket =
            nodes.get(0).bucket("seats", BucketOptions.builder().linearizable().build());
    private long lastOperation;

    @BeforeEach
    void awaitBucket() {
        world.run(1_000);
    }

    private RecordingCallback<RegisterResult> send(RegisterOperation operation) {
        RecordingCallback<RegisterResult> answer = new RecordingCallback<>();
        nodes.get(0)
                .node
                .submit(bucket, new RegisterRequest(operation), CoordinatorOptions.of(0, WorldNode.TIMEOUT), answer);
        world.until(answer::isDone);
        return answer;
    }

    /** Makes another caller's change, and returns its version. */
    private long change(byte[] key, RegisterOperationType type, long expected) {
        byte[] value = type == REMOVE ? null : key;
        RegisterResult result = send(new RegisterOperation(key, type, expected, ++lastOperation, value, false)).result;
        assertThat(result.applied()).isTrue();
        return result.version();
    }

    private RecordingCallback<RegisterResult> retry(RegisterOperationType type, long expected) {
        return send(new RegisterOperation(KEY, type, expected, RETRIED, KEY, true));
    }

    private static void assertUnknown(RecordingCallback<RegisterResult> answer) {
        assertThat(answer.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(answer.failure.detail()).contains("has changed since the operation was first sent");
    }

    @Test
    void a_replica_is_healthy_again_when_it_starts_with_intact_registers() {
        change(KEY, PUT_IF_ABSENT, 0);
        world.run(1_000);
        WorldNode damaged = nodes.get(1);
        damaged.storage.readFailure = StorageException.repairable("a bit has flipped", null);
        send(new RegisterOperation(KEY, RegisterOperationType.GET, 0, ++lastOperation, null, false));
        world.run(3_000);
        assertThat(unreadable(damaged)).isNotEmpty();

        damaged.storage.readFailure = null;
        damaged.kill();
        damaged.start();
        world.run(10_000);

        assertThat(unreadable(damaged)).isEmpty();
    }

    private List<ReplicaId> unreadable(WorldNode node) {
        List<ReplicaId> replicas = new ArrayList<>();
        node.node
                .monitor()
                .collectStatus(
                        lane -> replicas.addAll(lane.registers().unreadable().keySet()));
        world.run(10);
        return replicas;
    }

    @Test
    void full_nodes_hand_their_registers_over_to_a_new_one() {
        for (byte key = 0; key < 20; key++) {
            change(new byte[] {key}, PUT_IF_ABSENT, Long.MAX_VALUE);
        }
        world.run(1_000);
        nodes.subList(1, 3).forEach(node -> node.storage.onlyReserveLeft = true);
        for (byte key = 20; key < 24; key++) { // These reach only a minority.
            send(new RegisterOperation(new byte[] {key}, PUT_IF_ABSENT, Long.MAX_VALUE, ++lastOperation, KEY, false));
        }
        nodes.forEach(node -> node.storage.onlyReserveLeft = true);

        world.node(3).contacts(nodes.get(0));
        world.node(3).start();
        world.run(120_000);

        assertThat(nodes.get(0).node.state().orElseThrow())
                .matches(state -> state.members().size() == 4, "has four members")
                .matches(RebalanceProgress::isStable, "is stable");
    }

    @Test
    void a_put_names_a_full_majority_and_can_be_retried_when_there_is_space() {
        world.run(5_000);
        for (WorldNode withSpace : nodes) {
            byte[] key = {(byte) ++lastOperation};
            RegisterOperation put = new RegisterOperation(key, PUT_IF_ABSENT, 0, lastOperation, KEY, true);
            nodes.forEach(node -> node.storage.onlyReserveLeft = node != withSpace);
            for (int attempt = 0; attempt < 2; attempt++) {
                RecordingCallback<RegisterResult> answer = send(put);
                assertThat(answer.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
                assertThat(answer.failure.detail()).contains("no space left");
            }
            assertThat(nodes)
                    .filteredOn(node -> node != withSpace)
                    .anyMatch(node -> node.node.monitor().isStorageFull());

            nodes.forEach(node -> node.storage.onlyReserveLeft = false);
            assertThat(send(put).result.applied()).isTrue();
        }
    }

    @Test
    void a_put_that_was_applied_and_removed_is_reported_as_applied_and_not_repeated() {
        long version = retry(PUT_IF_ABSENT, 0).result.version();
        change(KEY, REMOVE, version);

        RegisterResult again = retry(PUT_IF_ABSENT, 0).result;

        assertThat(again.applied()).isTrue();
        assertThat(again.version()).isEqualTo(version);
        assertThat(send(new RegisterOperation(KEY, GET, 0, 1, null, false))
                        .result
                        .value())
                .isNull();
    }

    @Test
    void a_replace_that_another_caller_has_overtaken_is_reported_as_not_applied() {
        long first = change(KEY, PUT_IF_ABSENT, 0);
        long second = change(KEY, REPLACE, first);

        RegisterResult result = retry(REPLACE, first).result;

        assertThat(result.applied()).isFalse();
        assertThat(result.version()).isEqualTo(second);
    }

    @Test
    void the_outcome_is_unknown_once_the_change_has_left_the_log() {
        long first = change(KEY, PUT_IF_ABSENT, 0);
        long version = retry(REPLACE, first).result.version();
        for (int i = 0; i < RecentChanges.MAX_CHANGES; i++) {
            version = change(KEY, REPLACE, version);
        }

        assertUnknown(retry(REPLACE, first));
    }

    @Test
    void the_outcome_is_unknown_if_an_earlier_writer_may_have_applied_the_change() {
        long first = change(KEY, PUT_IF_ABSENT, 0);
        long overwritten = change(KEY, REPLACE, retry(REPLACE, first).result.version());
        nodes.forEach(WorldNode::kill);
        nodes.forEach(WorldNode::start);
        world.run(20_000);
        change(KEY, REPLACE, overwritten);

        assertUnknown(retry(REPLACE, first));
    }

    @Test
    void purging_an_earlier_removal_does_not_look_like_a_change_since_the_bound() {
        int partitions = nodes.get(0).node.state().orElseThrow().ring().partitions();
        byte[] neighbour = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> WorldNode.bytes("neighbour" + i))
                .filter(key -> KeyHash.partition(bucket.hash(key), partitions)
                        == KeyHash.partition(bucket.hash(KEY), partitions))
                .findFirst()
                .orElseThrow();
        long removal = change(neighbour, REMOVE, change(neighbour, PUT_IF_ABSENT, 0));
        world.run(100);
        long bound = send(new RegisterOperation(KEY, GET, GetPurpose.NEEDS_BOUND.code(), 1, null, false))
                .result
                .version();
        world.run(60_000);
        assertThat(send(new RegisterOperation(KEY, GET, 0, 1, null, false))
                        .result
                        .version())
                .as("the purged version")
                .isEqualTo(removal);

        assertThat(retry(PUT_IF_ABSENT, bound).result.applied()).isTrue();
    }
}
