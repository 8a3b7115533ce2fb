package io.whorl.core.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.request.KeyRequest.RegisterRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A change of a register succeeds while a majority has disk space, and otherwise fails with the reason. */
class RegistersOnFullDisksTest {
    private static final byte[] KEY = WorldNode.bytes("seat");
    private static final long TIMEOUT_NANOS = 1_000_000_000L;

    private final TestWorld world = new TestWorld(3);
    private List<WorldNode> nodes;
    private BucketDefinition bucket;
    private long operations;

    /** The version of the register's value; 0 while it has none. */
    private long version;

    private RecordingCallback<RegisterResult> submit(RegisterOperationType type, long expected, byte[] value) {
        RecordingCallback<RegisterResult> answer = new RecordingCallback<>();
        RegisterOperation operation = new RegisterOperation(KEY, type, expected, ++operations, value, false);
        nodes.get(0)
                .node
                .submit(bucket, new RegisterRequest(operation), CoordinatorOptions.of(0, TIMEOUT_NANOS), answer);
        world.until(answer::isDone);
        return answer;
    }

    private RecordingCallback<RegisterResult> write(String value) {
        RegisterOperationType type = version == 0 ? RegisterOperationType.PUT_IF_ABSENT : RegisterOperationType.REPLACE;
        return submit(type, version, WorldNode.bytes(value));
    }

    private void assertWritten(String value) {
        RecordingCallback<RegisterResult> answer = write(value);
        assertThat(answer.failure).isNull();
        assertThat(answer.result.applied()).isTrue();
        version = answer.result.version();
    }

    private RegisterResult read() {
        return submit(RegisterOperationType.GET, 0, null).result;
    }

    private void start(boolean withWriter) {
        nodes = world.cluster(3);
        bucket = nodes.get(0)
                .bucket("seats", BucketOptions.builder().linearizable().build());
        world.run(1_000);
        if (withWriter) {
            assertWritten("old");
            world.run(1_000);
        }
    }

    private void setAllFull(boolean full) {
        nodes.forEach(node -> node.storage.full = full);
    }

    private static void assertRejected(Failure failure) {
        assertThat(failure.kind()).as(failure.detail()).isEqualTo(FailureType.STORAGE_FULL);
        assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @ParameterizedTest(name = "a writer exists: {0}")
    @ValueSource(booleans = {false, true})
    void a_change_is_rejected_while_all_disks_are_full_and_never_takes_effect(boolean withWriter) {
        start(withWriter);
        setAllFull(true);

        assertRejected(write("new").failure);
        assertThat(read().version()).isEqualTo(version);

        setAllFull(false);
        world.run(20_000);
        assertThat(read().version()).isEqualTo(version);
        assertWritten("new");
    }

    @ParameterizedTest(name = "full node: {0}, a writer exists: {1}")
    @CsvSource({"0, false", "1, false", "2, false", "0, true", "1, true", "2, true"})
    void one_full_disk_fails_no_change(int full, boolean withWriter) {
        start(withWriter);
        nodes.get(full).storage.full = true;

        assertWritten("new");
        assertWritten("newer");

        assertThat(read().value()).isEqualTo(WorldNode.bytes("newer"));
        assertThat(submit(RegisterOperationType.REMOVE, version, null).result.applied())
                .isTrue();
    }

    @ParameterizedTest(name = "node with space: {0}, a writer exists: {1}")
    @CsvSource({"0, false", "1, false", "2, false", "0, true", "1, true", "2, true"})
    void two_full_disks_fail_a_change_with_the_reason(int withSpace, boolean withWriter) {
        start(withWriter);
        setAllFull(true);
        nodes.get(withSpace).storage.full = false;

        // A writer that has space stores the first change before it learns that the others cannot.
        Failure first = write("first").failure;
        assertThat(first.detail()).contains("have a full disk");
        assertRejected(write("second").failure);

        setAllFull(false);
        world.run(20_000);
        RegisterResult current = write("third").result;
        if (!current.applied()) {
            assertThat(first.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(current.value()).isEqualTo(WorldNode.bytes("first"));
        }
        version = current.version();
        assertWritten("fourth");
    }

    @ParameterizedTest(name = "the bug is planted: {0}")
    @ValueSource(booleans = {false, true})
    void only_the_planted_bug_reports_a_change_as_not_applied_that_takes_effect(boolean planted) {
        boolean broken = IntStream.range(0, 3)
                .anyMatch(withSpace -> new RegistersOnFullDisksTest().rejectedChangeTakesEffect(withSpace, planted));

        assertThat(broken).isEqualTo(planted);
    }

    private boolean rejectedChangeTakesEffect(int withSpace, boolean planted) {
        for (int i = 0; planted && i < 3; i++) {
            world.node(i).options = config -> config.with(NodeOptions.PLANTED_BUG, PlantedBug.STORED_CHANGE_REJECTED);
        }
        start(true);
        setAllFull(true);
        nodes.get(withSpace).storage.full = false;
        Failure failure = write("new").failure;
        setAllFull(false);
        world.run(20_000);
        return failure.outcome() == Outcome.NOT_APPLIED
                && !write("newer").result.applied();
    }

    @ParameterizedTest(name = "full node: {0}")
    @ValueSource(ints = {0, 1, 2})
    void a_failed_condition_is_a_result_even_on_a_full_disk(int full) {
        start(true);
        nodes.get(full).storage.full = true;

        RegisterResult result = submit(RegisterOperationType.PUT_IF_ABSENT, version, KEY).result;

        assertThat(result.applied()).isFalse();
        assertThat(result.value()).isEqualTo(WorldNode.bytes("old"));
    }
}
