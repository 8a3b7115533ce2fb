package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests can use the connection to a restarted peer before their lane has been notified of that connection. */
class PeerRestartTest {
    private final TestWorld world = new TestWorld(5);

    @Test
    void a_request_to_the_next_incarnation_does_not_fail_for_the_loss_of_the_previous_one() {
        List<WorldNode> nodes = world.cluster(3);
        WorldNode caller = nodes.get(0);
        WorldNode restarted = nodes.get(1);
        BucketDefinition bucket = caller.bucket("b", BucketOptions.defaults());
        world.run(100);
        world.cut(caller, restarted);
        restarted.kill();
        restarted.start();
        world.run(300);

        RecordingCallback<ReadResult> queuedRead = caller.read(bucket, "k", 3);
        world.heal();
        assertThat(world.connect(caller, restarted)).isTrue();
        world.until(queuedRead::isDone);

        assertThat(queuedRead.failure).isNull();
    }
}
