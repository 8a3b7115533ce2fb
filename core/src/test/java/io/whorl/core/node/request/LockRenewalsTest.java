package io.whorl.core.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.AdmissionLimits;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.feature.register.LockMarker;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class LockRenewalsTest {
    private static final byte[] LOCK = ByteBuffer.allocate(LockMarker.LOCK_BYTES)
            .putLong(LockMarker.LOCK_BYTES - Long.BYTES, LockMarker.VALUE)
            .array();

    private final TestWorld world = new TestWorld(1);
    private BucketDefinition jobs;
    private long operations;

    private RecordingCallback<RegisterResult> send(RegisterOperationType type, long expected, byte[] value) {
        RegisterOperation operation =
                new RegisterOperation(WorldNode.bytes("job"), type, expected, ++operations, value, false);
        RecordingCallback<RegisterResult> call = new RecordingCallback<>();
        world.node(0)
                .node
                .submit(
                        jobs,
                        new KeyRequest.RegisterRequest(operation),
                        CoordinatorOptions.of(0, WorldNode.TIMEOUT),
                        call);
        return call;
    }

    @Test
    void only_a_renewal_passes_a_full_queue() {
        AdmissionLimits oneAtATime = new AdmissionLimits(1, 1, 1, 1 << 20, 0, 100_000_000L, 100_000_000L);
        world.node(0).options = config -> config.with(NodeOptions.ADMISSION, oneAtATime);
        jobs = world.cluster(3)
                .get(0)
                .bucket("jobs", BucketOptions.builder().linearizable().build());
        world.run(3_000);
        RecordingCallback<RegisterResult> acquired = send(RegisterOperationType.PUT_IF_ABSENT, 0, LOCK);
        world.until(acquired::isDone);
        long version = acquired.result.version();

        send(RegisterOperationType.GET, 0, null);
        RecordingCallback<RegisterResult> other = send(RegisterOperationType.REPLACE, version, new byte[LOCK.length]);
        RecordingCallback<RegisterResult> renewal = send(RegisterOperationType.REPLACE, version, LOCK);
        world.until(renewal::isDone);

        assertThat(other.failure.kind()).isEqualTo(FailureType.OVERLOADED);
        assertThat(renewal.failure).isNull();
        assertThat(renewal.result.applied()).isTrue();
    }
}
