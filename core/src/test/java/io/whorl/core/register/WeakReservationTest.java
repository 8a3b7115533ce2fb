package io.whorl.core.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.request.KeyRequest;
import io.whorl.core.request.KeyRequest.CommitRequest;
import io.whorl.core.request.KeyRequest.RegisterRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.transaction.CommitResult;
import io.whorl.core.transaction.TransactionEntry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests changes beside a reader that has the oldest priority, and reserves their register again and again. */
class WeakReservationTest {
    private static final byte[] KEY = WorldNode.bytes("rate");

    private final TestWorld world = new TestWorld(3);
    private final WorldNode node = world.cluster(3).get(0);
    private final BucketDefinition bucket =
            node.bucket("rates", BucketOptions.builder().linearizable().build());

    @BeforeEach
    void startReader() {
        world.run(1_000);
        keepReserving();
        world.run(100);
    }

    private void keepReserving() {
        submit(reservingGet(GetPurpose.RESERVE_WEAKLY.code(), 1));
        world.lane().schedule(20 * TestWorld.MILLISECOND, this::keepReserving);
    }

    private static RegisterRequest reservingGet(long purpose, long priority) {
        return new RegisterRequest(
                new RegisterOperation(KEY, RegisterOperationType.GET, purpose, 1, null, false).withPriority(priority));
    }

    private <R> RecordingCallback<R> submit(KeyRequest<R> request) {
        RecordingCallback<R> answer = new RecordingCallback<>();
        node.node.submit(bucket, request, CoordinatorOptions.of(0, 2_000_000_000L), answer);
        return answer;
    }

    private boolean commits(long priority) {
        TransactionEntry write = new TransactionEntry(bucket.number(), bucket.fingerprint(), KEY, null, true, KEY, 0);
        RecordingCallback<CommitResult> commit = submit(new CommitRequest(List.of(write), false, priority));
        world.until(commit::isDone);
        return commit.result.committed();
    }

    @Test
    void a_plain_change_waits_for_a_quarter_of_its_timeout() {
        RecordingCallback<RegisterResult> put = submit(
                new RegisterRequest(new RegisterOperation(KEY, RegisterOperationType.PUT_IF_ABSENT, 0, 2, KEY, false)));
        world.run(400);
        assertThat(put.isDone()).isFalse();

        world.run(200);
        assertThat(put.result.applied()).isTrue();
    }

    @Test
    void a_transaction_that_has_reserved_first_yields_to_an_older_reader_for_half_of_its_timeout() {
        long priority = Long.MAX_VALUE - 1;
        submit(reservingGet(GetPurpose.RELEASE.code(), 1));
        submit(reservingGet(GetPurpose.RESERVE_TO_CHANGE.code() + 500, priority));
        world.run(700);
        submit(reservingGet(GetPurpose.RENEW.code(), priority));
        assertThat(commits(priority)).isFalse();

        world.run(400);
        assertThat(commits(priority)).isTrue();
    }

    /** The priority is 0 for an older release, and otherwise that of a very old and a very young transaction. */
    @ParameterizedTest
    @ValueSource(longs = {0, 2, Long.MAX_VALUE - 1})
    void a_transaction_commits_with_its_second_attempt(long priority) {
        assertThat(commits(0)).isFalse();

        world.lane()
                .schedule(500 * TestWorld.MILLISECOND, () -> submit(reservingGet(GetPurpose.RENEW.code(), priority)));
        world.until(submit(reservingGet(GetPurpose.RESERVE_TO_CHANGE.code() + 500, priority))::isDone);
        world.run(100);

        assertThat(commits(priority)).isTrue();
    }
}
