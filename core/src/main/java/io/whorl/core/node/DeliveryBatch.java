package io.whorl.core.node;

import io.whorl.core.message.Delivery;
import io.whorl.core.message.Delivery.DeliverySource;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.IndexMessage;
import io.whorl.core.message.Message;
import io.whorl.core.node.admission.Inbox;
import io.whorl.core.node.shard.ShardGroup;

/** Groups by lane the replica messages that arrived together from one peer. */
final class DeliveryBatch {
    private final ShardGroup shards;
    private final DeliverySource source;
    private final Inbox<?>.MessageTask[] byLane;

    DeliveryBatch(ShardGroup shards, DeliverySource source) {
        this.shards = shards;
        this.source = source;
        this.byLane = new Inbox<?>.MessageTask[shards.size()];
    }

    void add(Envelope envelope, int partition) {
        int index = partition % byLane.length;
        if (byLane[index] == null) {
            byLane[index] = shards.all().get(index).inbox.newMessageTask();
        }
        byLane[index].add(new Delivery(source, envelope));
    }

    /** Adds the part of a request that concerns each lane. */
    void addToEachLane(Envelope envelope, IndexMessage.ScanIndex scan) {
        for (int lane = 0; lane < byLane.length; lane++) {
            scan.part(lane, byLane.length)
                    .ifPresent(part -> add(
                            new Envelope(envelope.toIncarnation(), envelope.epoch(), envelope.asOf(), part),
                            part.replica().partition()));
        }
    }

    /** Returns the delivery of an envelope's message, or of a part of that message. */
    Delivery delivery(Envelope envelope, Message message) {
        return new Delivery(source, envelope).withMessage(message);
    }

    /** Hands the added messages to their lanes, and empties the batch. */
    void deliver() {
        for (int i = 0; i < byLane.length; i++) {
            Inbox<?>.MessageTask task = byLane[i];
            if (task != null) {
                byLane[i] = null;
                task.submit();
            }
        }
    }
}
