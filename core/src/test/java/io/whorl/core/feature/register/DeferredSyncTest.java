package io.whorl.core.feature.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.feature.transaction.TransactionEntry;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.RegisterMessage.RegisterReplicaRequest;
import io.whorl.core.message.RegisterMessage.RegisterReplicaResponse;
import io.whorl.core.request.KeyRequest;
import io.whorl.core.request.KeyRequest.CommitRequest;
import io.whorl.core.request.KeyRequest.RegisterRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the syncs of a transaction for which no caller waits are shared, and delay no caller. */
class DeferredSyncTest {
    private static final CoordinatorOptions OPTIONS = CoordinatorOptions.of(0, 5_000_000_000L);

    private final TestWorld world = new TestWorld(3);
    private final List<WorldNode> nodes = world.cluster(3);
    private final BucketDefinition bucket = nodes.get(0)
            .bucket("accounts", BucketOptions.builder().linearizable().build());

    @BeforeEach
    void beginAllTerms() {
        world.run(1_000);
        for (int i = 0; i < 100; i++) {
            transfer(-i);
        }
        world.run(6_000);
    }

    private void transfer(int number) {
        List<TransactionEntry> entries = Stream.of("a", "b")
                .map(side -> WorldNode.bytes(side + number))
                .map(key -> new TransactionEntry(bucket.number(), bucket.fingerprint(), key, null, true, key, 0))
                .toList();
        assertThat(await(new CommitRequest(entries, false, 0)).committed()).isTrue();
    }

    private <R> R await(KeyRequest<R> request) {
        RecordingCallback<R> answer = new RecordingCallback<>();
        nodes.get(0).node.submit(bucket, request, OPTIONS, answer);
        world.until(answer::isDone);
        return answer.result;
    }

    private int syncs() {
        return nodes.stream().mapToInt(node -> node.storage.syncs).sum();
    }

    @Test
    void the_21_stores_of_a_transfer_need_at_most_14_syncs_and_all_are_acknowledged() {
        int before = syncs();
        world.sent.clear();
        for (int i = 1; i <= 20; i++) {
            transfer(i);
        }
        world.run(120);

        assertThat(syncs() - before).isLessThanOrEqualTo(20 * 14);
        assertThat(world.count(RegisterReplicaResponse.class)).isEqualTo(world.count(RegisterReplicaRequest.class));
    }

    @Test
    void no_replica_responds_before_its_sync() {
        transfer(1);
        nodes.forEach(node -> node.storage.holdsSyncs = true);
        world.sent.clear();
        world.run(100);

        assertThat(world.count(RegisterReplicaRequest.class)).isPositive();
        assertThat(world.count(RegisterReplicaResponse.class)).isZero();
    }

    @Test
    void a_change_does_not_wait_for_the_deferred_sync_of_a_clean_up() {
        transfer(1);
        world.run(3);
        long startedAt = world.now();
        byte[] key = WorldNode.bytes("a1");

        RegisterResult result = await(
                new RegisterRequest(new RegisterOperation(key, RegisterOperationType.PUT_IF_ABSENT, 0, 1, key, false)));

        assertThat(result.value()).isEqualTo(key);
        assertThat(world.now() - startedAt).as("virtual time").isLessThan(15 * TestWorld.MILLISECOND);
    }
}
