package io.whorl.core.coordinate.read;

import io.whorl.api.CopyRole;
import io.whorl.api.Outcome;
import io.whorl.core.coordinate.InFlightRequest;
import io.whorl.core.coordinate.KeySlots;
import io.whorl.core.coordinate.RequestCompletion;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.version.Record;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects what each node has of one key, from the replica nodes and from the fallback nodes. It sends the same reads
 * as a get, without values, and does not merge the responses. There is no quorum: a node that has not responded by the
 * deadline is reported as such.
 *
 * <p>A node that is still receiving its replica is not asked, because it would respond to the read as a fallback node.
 */
public final class KeyInspection implements InFlightRequest {
    private static final int MAX_NODES = 64;

    private final ShardContext shard;
    private final RequestParameters params;
    private final RequestCompletion<List<NodeCopy>> completion;
    private final Map<NodeId, NodeCopy> copies = new LinkedHashMap<>();
    private final Set<NodeId> awaited = new LinkedHashSet<>();
    private long number;
    private long slotsEpoch;

    /**
     * What one node has of the key.
     *
     * @param record the filled record without values; the empty record if the node has not provided one
     * @param missingReason why the node has not provided a record; empty if it has
     */
    public record NodeCopy(NodeId node, CopyRole role, Record record, Optional<String> missingReason) {}

    private KeyInspection(ShardContext shard, RequestParameters params, Callback<List<NodeCopy>> callback) {
        this.shard = shard;
        this.params = params;
        this.completion = new RequestCompletion<>(shard, callback);
    }

    /** Starts an inspection of at most {@value #MAX_NODES} nodes. The result lists the replica nodes first. */
    public static void begin(ShardContext shard, RequestParameters params, Callback<List<NodeCopy>> callback) {
        KeyInspection inspection = new KeyInspection(shard, params, callback);
        inspection.number = inspection.completion.register(inspection, params.deadlineNanos(), inspection::finish);
        inspection.askAll();
    }

    private void askAll() {
        KeySlots keySlots = shard.slots(params.replicaId(), params.bucket());
        slotsEpoch = params.slotsEpoch(shard.state());
        copies.clear();
        awaited.clear();
        for (NodeId node : keySlots.slots().readers()) {
            ask(node, CopyRole.HOLDER);
        }
        for (NodeId node : keySlots.slots().writers()) {
            if (!keySlots.slots().isReader(node)) {
                putMissing(node, CopyRole.FILLING, "still receiving its replica from other nodes");
            }
        }
        for (NodeId node : keySlots.fallbacks()) {
            if (copies.size() < MAX_NODES) {
                ask(node, CopyRole.FALLBACK);
            }
        }
        finishIfAllResponded();
    }

    private void ask(NodeId node, CopyRole role) {
        if (node.equals(shard.self())) {
            readLocally(role);
        } else if (shard.isReachable(node)
                && shard.send(node, params.readOfVersions(shard, number)) == SendResult.SENT) {
            putMissing(node, role, "has not answered in time");
            awaited.add(node);
        } else {
            putMissing(node, role, "not reachable");
        }
    }

    private void readLocally(CopyRole role) {
        NodeId self = shard.self();
        Optional<Replica> localReplica = shard.replica(params.replicaId());
        StorageFailure.runUnlessQuarantined(
                () -> {
                    if (role == CopyRole.FALLBACK) {
                        putCopy(self, role, shard.hints().read(params.replicaId(), params.key()));
                    } else if (localReplica.isPresent()) {
                        putCopy(
                                self,
                                role,
                                localReplica.get().excerpt(params.key()).filled());
                    } else {
                        putMissing(self, role, "quarantined: its replica is being rebuilt");
                    }
                },
                failure -> putMissing(self, role, "quarantined: " + failure.message()));
    }

    private void putCopy(NodeId node, CopyRole role, Record filled) {
        copies.put(node, new NodeCopy(node, role, filled.withheld(), Optional.empty()));
    }

    private void putMissing(NodeId node, CopyRole role, String reason) {
        copies.put(node, new NodeCopy(node, role, Record.empty(), Optional.of(reason)));
    }

    @Override
    public void onResponse(NodeId from, ReplicaMessage response) {
        if (!awaits(from)) {
            return;
        }
        CopyRole role = copies.get(from).role();
        if (response instanceof ReplicaMessage.ReadResponse read) {
            putCopy(from, role, read.record().fill(read.bases()));
        } else if (response instanceof ReplicaMessage.RequestRejected rejection) {
            putMissing(from, role, describe(rejection));
            if (rejection.reason() == RejectionReason.STALE_EPOCH) {
                // The newer epoch is on its way, and all nodes are asked again when it arrives.
                return;
            }
        }
        awaited.remove(from);
        finishIfAllResponded();
    }

    private static String describe(ReplicaMessage.RequestRejected rejection) {
        return switch (rejection.reason()) {
            case IN_DOUBT -> "quarantined: " + rejection.detail();
            case MOVING, STALE_EPOCH, NOT_A_HOLDER -> "moving: " + rejection.detail();
            default -> rejection.detail();
        };
    }

    @Override
    public void onDisconnected(NodeId node) {
        if (awaits(node)) {
            putMissing(node, copies.get(node).role(), "not reachable: the connection was lost");
            awaited.remove(node);
            finishIfAllResponded();
        }
    }

    @Override
    public boolean awaits(NodeId node) {
        return !completion.isDeregistered() && awaited.contains(node);
    }

    @Override
    public void onStateChanged(ClusterState state) {
        if (!completion.isDeregistered()) {
            params.onStateChanged(state, slotsEpoch, this::fail, () -> {
                number = completion.reregister(this);
                askAll();
            });
        }
    }

    @Override
    public void abort(FailureType kind, String detail) {
        fail(Failure.of(kind, Outcome.NOT_APPLIED, detail));
    }

    private void fail(Failure failure) {
        completion.deregister();
        completion.fail(failure);
    }

    private void finishIfAllResponded() {
        if (awaited.isEmpty()) {
            finish();
        }
    }

    private void finish() {
        completion.deregister();
        completion.succeed(List.copyOf(copies.values()));
    }
}
