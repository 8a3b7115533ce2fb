package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.TransferMessage;
import io.whorl.core.repair.RepairTestCluster.RepairTestNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NearSourceWaitTest {
    private final RepairTestCluster cluster = new RepairTestCluster(List.of("far", "near", "near"), 1);
    private final RepairTestNode far = cluster.sides.get(0);
    private final RepairTestNode near = cluster.sides.get(1);
    private final RepairTestNode behind = cluster.sides.get(2);

    @BeforeEach
    void fallBehind() {
        cluster.dotLogLimit = 10;
        cluster.start();
        behind.disconnect(far);
        behind.disconnect(near);
        for (int key = 0; key < 200; key++) {
            far.put(0, "key-" + key, "value");
        }
        cluster.run(10);
        cluster.sent.clear();
    }

    private List<RepairTestNode> catchUp() {
        behind.connect(far);
        behind.connect(near);
        cluster.run(20);
        assertThat(behind.replica(0).seen()).isEqualTo(far.replica(0).seen());
        return cluster.sent.stream()
                .filter(message -> message.is(TransferMessage.StreamResponse.class))
                .map(RepairTestCluster.SentRepairMessage::from)
                .toList();
    }

    @Test
    void a_replica_is_streamed_from_its_own_zone() {
        assertThat(catchUp()).containsOnly(near);
    }

    @Test
    void another_zone_takes_over_if_the_near_source_never_delivers() {
        cluster.loses = message -> message.to() == near && message.is(TransferMessage.Pull.class);
        assertThat(catchUp()).containsOnly(far);
    }
}
