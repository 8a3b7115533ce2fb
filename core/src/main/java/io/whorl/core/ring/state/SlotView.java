package io.whorl.core.ring.state;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.BucketResize;
import io.whorl.core.ring.FormerReplica;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.Slot;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Derives the slots of one bucket and partition in one epoch, by the rules in docs/internals/cluster.md, "Moving a slot". */
final class SlotView {
    private final ClusterState state;
    private final Layout layout;
    private final BucketDefinition bucket;
    private final int partition;
    private final List<NodeId> list;
    private final int slotCount;
    private final int ownedSlots;

    SlotView(ClusterState state, BucketDefinition bucket, int partition) {
        this.state = state;
        this.layout = state.layout();
        this.bucket = bucket;
        this.partition = partition;
        this.list = layout.ring().preferenceList(partition);
        this.slotCount = layout.slotCount(bucket, partition);
        this.ownedSlots = Math.min(slotCount, list.size());
    }

    ReplicaSlots slots() {
        BucketOptions options = bucket.options();
        int read = options.readQuorum();
        int write = options.writeQuorum();
        for (BucketResize entry : layout.resizes()) {
            if (entry.bucket() == bucket.number()) {
                read = Math.max(read, entry.readQuorum());
                write = Math.max(write, entry.writeQuorum());
            }
        }
        Optional<Move> move = layout.move(partition).filter(this::isAffectedBy);
        List<Slot> slots = new ArrayList<>(ownedSlots + 1);
        List<Slot> required = new ArrayList<>(1);
        for (int rank = 0; rank < ownedSlots; rank++) {
            NodeId owner = list.get(rank);
            if (move.isPresent() && move.get().rank() == rank) {
                addMovingSlot(move.get(), owner, slots, required);
            } else {
                boolean isLost = state.has(owner, Member.MembershipStatus.REMOVED);
                slots.add(isLost ? Slot.excluded(List.of()) : Slot.stable(owner));
            }
        }
        move.filter(entry -> entry.phase() == MovePhase.ADDING)
                .ifPresent(entry -> required.add(Slot.added(entry.incoming().orElseThrow())));
        slots.addAll(required);
        return new ReplicaSlots(slots, read, write);
    }

    private static void addMovingSlot(Move move, NodeId owner, List<Slot> slots, List<Slot> required) {
        switch (move.phase()) {
            case COPYING -> slots.add(Slot.moving(owner, move.incoming().orElseThrow()));
            case EXCLUDED -> slots.add(Slot.excluded(List.of(move.incoming().orElseThrow())));
            case REMOVING -> required.add(Slot.removed(owner));
            case REMOVING_LOST -> {}
            case ADDING -> slots.add(Slot.stable(owner));
        }
    }

    /** Returns true if more than half of the slots have an owner with a complete replica. */
    boolean hasCompleteMajority() {
        return 2 * slots().readers().size() > ownedSlots;
    }

    /** Returns true if the partition's move changes the replica nodes of this bucket. */
    boolean isAffectedBy(Move move) {
        return isAffectedBy(move, bucket, slotCount, list);
    }

    /**
     * Returns true if a move changes the replica nodes of a bucket.
     *
     * @param slotCount the bucket's number of slots in the partition, provided that the cluster has enough members
     * @param list the partition's preference list
     */
    static boolean isAffectedBy(Move move, BucketDefinition bucket, int slotCount, List<NodeId> list) {
        if (move.bucket() != 0) {
            return move.bucket() == bucket.number();
        }
        int ownedSlots = Math.min(slotCount, list.size());
        return switch (move.phase()) {
            case COPYING, EXCLUDED ->
                move.rank() < ownedSlots
                        && (!list.subList(0, ownedSlots)
                                        .contains(move.incoming().orElseThrow())
                                || move.incoming().equals(move.outgoing()));
            case ADDING -> slotCount > move.rank();
            case REMOVING, REMOVING_LOST -> ownedSlots > move.rank();
        };
    }

    List<NodeId> fallbacks() {
        List<NodeId> writers = slots().writers();
        List<NodeId> fallbacks = new ArrayList<>();
        for (NodeId node : list.subList(ownedSlots, list.size())) {
            boolean active = state.has(node, Member.MembershipStatus.ACTIVE);
            if (active && !writers.contains(node)) {
                fallbacks.add(node);
            }
        }
        return fallbacks;
    }

    List<NodeId> replicaNodes() {
        Set<NodeId> nodes = new LinkedHashSet<>(slots().writers());
        for (FormerReplica former : layout.formerReplicas()) {
            if (former.partition() == partition && former.appliesTo(bucket.number(), slotCount)) {
                nodes.add(former.node());
            }
        }
        return List.copyOf(nodes);
    }
}
