package io.whorl.core.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.Delivery;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.node.admission.ParkedMessages.ParkedMessage;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import org.junit.jupiter.api.Test;

class ParkedMessagesTest {
    private static final NodeId PEER = new NodeId(1);
    private static final ReplicaId ID = new ReplicaId(1, 0);

    private static ParkedMessage read(long epoch, long since, long timeout) {
        return new ParkedMessage(
                new Delivery(
                        new Delivery.DeliverySource(PEER, 7, since),
                        new Envelope(
                                0, epoch, 0, new ReplicaMessage.Read(1, ID, 2, new byte[10], true, true, timeout))),
                Runnable::run);
    }

    @Test
    void each_message_keeps_its_epoch_and_its_position() {
        ParkedMessages parked = new ParkedMessages(1_000_000);
        assertThat(parked.park(read(5, 0, 100), 0)).isTrue();
        assertThat(parked.park(read(9, 1, 100), 1)).isTrue();
        assertThat(parked.takeAll().stream().map(message -> message.delivery().epoch()))
                .containsExactly(5L, 9L);
        assertThat(parked.takeAll()).isEmpty();
    }

    @Test
    void is_bounded_by_bytes_and_discards_expired_messages_to_free_capacity() {
        ParkedMessages parked = new ParkedMessages(1_000);
        int count = 0;
        while (parked.park(read(5, 0, 100), 0)) {
            count++;
        }
        assertThat(count).isBetween(2, 4);
        assertThat(parked.park(read(5, 99, 100), 99)).isFalse();
        assertThat(parked.park(read(6, 100, 100), 100)).isTrue();
        assertThat(parked.takeAll().stream().map(message -> message.delivery().epoch()))
                .containsExactly(6L);
    }

    @Test
    void is_bounded_by_the_number_of_messages() {
        ParkedMessages parked = new ParkedMessages(Long.MAX_VALUE);
        int count = 0;
        while (parked.park(read(5, 0, 0), 1_000)) {
            count++;
        }
        assertThat(count).isEqualTo(1_024);
    }
}
