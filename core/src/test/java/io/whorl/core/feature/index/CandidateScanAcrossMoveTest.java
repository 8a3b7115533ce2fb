package io.whorl.core.feature.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.CandidatePage;
import io.whorl.core.message.IndexMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.CandidateRange;
import io.whorl.core.node.request.KeyRequest.CandidateRequest;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class CandidateScanAcrossMoveTest extends OnePartitionFixture {

    @Test
    void a_page_from_before_the_end_of_a_move_does_not_count() {
        start(4, BucketOptions.defaults());
        deliverOnly(ReplicaMessage.class);
        beginLeave();
        nodes.forEach(this::inform);
        world.holds = message -> message.is(IndexMessage.ScanIndexResponse.class);
        RecordingCallback<List<CandidatePage>> scan = new RecordingCallback<>();
        CandidateRange all = new CandidateRange(new byte[0], null, false, 10);
        nodes.get(1)
                .node
                .submit(
                        bucket,
                        new CandidateRequest(null, List.of(0), all, false),
                        CoordinatorOptions.of(2, WorldNode.TIMEOUT),
                        scan);
        world.run(1_500);
        List<SentMessage> earlierPages = List.copyOf(world.held);
        finishMove();
        nodes.forEach(this::inform);

        earlierPages.forEach(world::deliver);
        world.run(10);
        assertThat(scan.isDone()).isFalse();

        world.holds = message -> false;
        world.release();
        world.until(scan::isDone);
        assertThat(scan.failure).isNull();
    }
}
