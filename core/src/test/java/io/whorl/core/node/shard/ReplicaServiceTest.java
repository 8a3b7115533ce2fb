package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.Message;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.AcknowledgementContent;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.store.layout.ReplicaHealth;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Record;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaServiceTest extends OnePartitionFixture {
    private WorldNode node;

    @BeforeEach
    void replaceValue() {
        start(4, BucketOptions.defaults());
        deliverOnly();
        node = nodes.get(0);
        replica(node).write(KEY, PUT, 1);
        replica(node).write(KEY, PUT, 2);
    }

    @Test
    void a_former_replica_acknowledges_no_write() {
        beginLeave();
        finishMove();
        inform(node);

        assertRejectsWrite(RejectionReason.NOT_A_HOLDER);
    }

    @Test
    void a_salvaged_replica_acknowledges_no_write() {
        replica(node).maintenance().onEntriesLost();
        world.until(() -> replica(node).health() == ReplicaHealth.SALVAGED);

        assertRejectsWrite(RejectionReason.IN_DOUBT);
    }

    @Test
    void a_report_covers_what_its_value_has_replaced() {
        send(node, delete());

        ReplicaMessage.Acknowledge report =
                sent(ReplicaMessage.Acknowledge.class).get(0);
        assertThat(report.record().fill(report.bases()).history())
                .isEqualTo(replica(node).seen());
    }

    @Test
    void the_report_for_a_batch_covers_what_its_values_have_replaced() {
        send(
                node,
                new ReplicaMessage.ReplicateAll(
                        1,
                        replicaId(),
                        bucket.fingerprint(),
                        List.of(new ReplicaMessage.KeyedRecord(KEY, Record.empty(), FOREIGN_WRITE)),
                        FOREIGN_WRITE,
                        WorldNode.TIMEOUT,
                        true));

        ReplicaMessage.AcknowledgeAll report =
                sent(ReplicaMessage.AcknowledgeAll.class).get(0);
        assertThat(report.entries().get(0).record().fill(report.bases()).history())
                .isEqualTo(replica(node).seen());
    }

    private void assertRejectsWrite(RejectionReason reason) {
        send(node, delete());
        assertThat(sent(ReplicaMessage.RequestRejected.class))
                .extracting(ReplicaMessage.RequestRejected::reason)
                .containsExactly(reason);
    }

    private Message delete() {
        return new ReplicaMessage.Replicate(
                1,
                replicaId(),
                bucket.fingerprint(),
                KEY,
                Record.empty(),
                FOREIGN_WRITE,
                FOREIGN_WRITE,
                WorldNode.TIMEOUT,
                true,
                AcknowledgementContent.NONE,
                false);
    }
}
