package io.whorl.core.membership.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.LivenessMessage.LivenessUpdate;
import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.ring.NodeId;
import org.junit.jupiter.api.Test;

class GossipQueueTest {
    private static final NodeId UNRELATED_NODE = new NodeId(99);
    private final GossipQueue queue = new GossipQueue();

    private static LivenessUpdate update(int member, long refutationCounter, PeerStatus status, int reporter) {
        return new LivenessUpdate(new NodeId(member), 7, refutationCounter, status, new NodeId(reporter));
    }

    @Test
    void sends_each_update_a_bounded_number_of_times_and_the_least_sent_first() {
        queue.add(update(1, 0, PeerStatus.SUSPECT, 1));
        assertThat(queue.take(1, 3, UNRELATED_NODE)).hasSize(1);
        queue.add(update(2, 0, PeerStatus.SUSPECT, 1));
        assertThat(queue.take(1, 3, UNRELATED_NODE)).containsExactly(update(2, 0, PeerStatus.SUSPECT, 1));
        int transmissions = 2;
        while (queue.size() > 0) {
            transmissions += queue.take(1, 3, UNRELATED_NODE).size();
        }
        assertThat(transmissions).isEqualTo(6);
    }

    @Test
    void drops_superseded_updates() {
        queue.add(update(1, 0, PeerStatus.SUSPECT, 1));
        queue.add(update(1, 0, PeerStatus.SUSPECT, 2));
        assertThat(queue.size()).as("suspicions from two accusers").isEqualTo(2);
        queue.add(update(1, 1, PeerStatus.ALIVE, 1));
        assertThat(queue.take(9, 3, UNRELATED_NODE)).containsExactly(update(1, 1, PeerStatus.ALIVE, 1));
        queue.add(update(1, 1, PeerStatus.SUSPECT, 3));
        assertThat(queue.size()).isEqualTo(1);
        queue.remove(new NodeId(1));
        assertThat(queue.size()).isZero();
    }

    @Test
    void skips_updates_about_the_receiver() {
        queue.add(update(1, 0, PeerStatus.DEAD, 2));
        assertThat(queue.take(9, 3, new NodeId(1))).isEmpty();
        assertThat(queue.size()).isEqualTo(1);
    }
}
