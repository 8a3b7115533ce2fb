package io.whorl.core.coordinate.read;

import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.meter.Counter;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the merged record of a get to each replica node that responded with different siblings. The message announces
 * no dots, because the record need not carry the effect of every write that it has seen. Fallback nodes are not
 * repaired, because their hints are only in transit.
 *
 * @param shard the shard of the get
 * @param params the parameters of the get
 */
record ReadRepair(ShardContext shard, RequestParameters params) {
    private static final Logger LOG = LoggerFactory.getLogger(ReadRepair.class);

    /** Sends the merged record to the replica nodes whose responses differ from it. */
    static void repair(ShardContext shard, RequestParameters params, ReadResponses responses, Record merged) {
        List<NodeId> stale = responses.nodesThatDifferFrom(merged);
        if (!stale.isEmpty()) {
            new ReadRepair(shard, params).repair(stale, merged);
        }
    }

    private void repair(List<NodeId> stale, Record merged) {
        ReplicaSlots slots = params.slots(shard);
        for (NodeId node : stale) {
            if (!slots.isReader(node)) {
                continue;
            }

            if (shard.requests().isBusy()) {
                shard.meters().add(Counter.READ_REPAIRS_SHED);
            } else if (node.equals(shard.self())) {
                repairLocally(merged);
            } else if (shard.send(node, replicateMessage(merged)) == SendResult.SENT) {
                shard.meters().add(Counter.READ_REPAIRS);
            }
        }
    }

    private ReplicaMessage replicateMessage(Record merged) {
        return new ReplicaMessage.Replicate(
                0,
                params.replicaId(),
                params.bucket().fingerprint(),
                params.key(),
                merged,
                DotSet.empty(),
                DotSet.empty(),
                0);
    }

    private void repairLocally(Record merged) {
        shard.replica(params.replicaId())
                .ifPresent(replica -> StorageFailure.run(() -> merge(replica, merged), this::logSkipped));
    }

    private void merge(Replica replica, Record merged) {
        if (shard.readRepairFilter().mayStoreRead(replica, params.key(), merged)
                && replica.receive(List.of(new IncomingRecord(params.key(), merged, DotSet.empty())))) {
            shard.meters().add(Counter.READ_REPAIRS);
        }
    }

    private void logSkipped(StorageFailure failure) {
        LOG.debug("Read repair of replica {} is skipped: {}", params.replicaId(), failure.message());
    }
}
