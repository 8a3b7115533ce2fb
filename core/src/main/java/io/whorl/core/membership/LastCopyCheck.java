package io.whorl.core.membership;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.Safeguard;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks whether the cluster may give up a member although no operator has declared it lost. A member that stays away,
 * or whose address a node without data has taken, may merely be cut off from its disk, and a removal cannot be undone.
 *
 * <p>Only the replicas on responsive members count as remaining. Members that disappear together therefore protect each
 * other, even before the removal of one of them is known everywhere. Runs on the cluster lane.
 */
public final class LastCopyCheck {
    private LastCopyCheck() {}

    /**
     * The reason why only an operator may give up a member.
     *
     * @param reason what the member has, as a phrase that follows "the member"
     * @param isPermanent true if the bucket's N and W leave no replica to spare; false if the objection ends when other
     *     members return or finish a rebuild
     */
    public record Objection(String reason, boolean isPermanent) {}

    /**
     * What a partition needs without the member.
     *
     * @param replicas the number of complete replicas that must remain
     * @param reason see {@link Objection#reason}
     */
    private record ReplicaNeed(int replicas, String reason) {}

    /**
     * Returns the safeguard that a member gets. There is none for a member that stored its data in memory, because that data
     * has ended with its process.
     *
     * @param onDisk the safeguard for a member that stores its data on disk
     * @param assumePersistent whether the member counts as such, if this node does not know
     */
    public static Safeguard safeguardOf(
            NodeId member, Safeguard onDisk, boolean assumePersistent, MembershipContext context) {
        return context.isPersistent(member).orElse(assumePersistent) ? onDisk : Safeguard.NONE;
    }

    /** Predicts how the cluster would respond if a member with a data directory started without its data. */
    public static Optional<Objection> objectionToSelfReplacement(
            ClusterState state, NodeId member, Predicate<NodeId> isResponsive) {
        List<NodeId> voters =
                state.voters().stream().filter(voter -> !voter.equals(member)).toList();
        int majority = state.voters().size() / 2 + 1;
        if (voters.stream().filter(isResponsive).count() < majority) {
            return Optional.of(new Objection("is needed for a majority of the voters", voters.size() < majority));
        }
        return objection(state, member, Safeguard.WRITES, isResponsive);
    }

    /** Returns an objection unless the other responsive members have what the safeguard demands. */
    public static Optional<Objection> objection(
            ClusterState state, NodeId member, Safeguard safeguard, Predicate<NodeId> isResponsive) {
        Optional<Objection> temporary = Optional.empty();
        for (BucketDefinition bucket : state.buckets()) {
            Set<List<NodeId>> checked = new LinkedHashSet<>();
            for (int partition = 0; partition < state.ring().partitions(); partition++) {
                List<NodeId> owners =
                        state.ring().primaries(partition, state.layout().slotCount(bucket, partition));
                if (state.layout().move(partition).isEmpty() && !checked.add(owners)) {
                    continue; // it has the same slots as an earlier partition
                }
                ReplicaSlots slots = state.slots(bucket, partition);
                if (!slots.isReader(member)) {
                    continue;
                }
                List<NodeId> others = slots.readers().stream()
                        .filter(node -> !node.equals(member))
                        .toList();
                long responsive = others.stream().filter(isResponsive).count();
                for (ReplicaNeed need : needs(safeguard, bucket, slots)) {
                    if (slots.readSlotCount() <= need.replicas()) {
                        return Optional.of(new Objection(need.reason(), true));
                    }
                    if (temporary.isEmpty() && responsive < need.replicas()) {
                        temporary = Optional.of(new Objection(
                                need.reason() + " while " + obstacle(state, others, isResponsive), false));
                    }
                }
            }
        }
        return temporary;
    }

    private static List<ReplicaNeed> needs(Safeguard safeguard, BucketDefinition bucket, ReplicaSlots slots) {
        return switch (safeguard) {
            case NONE -> List.of();
            case KEYS -> List.of(needOfKeys(bucket, slots));
            case WRITES -> needsOfKeysAndWrites(bucket, slots);
        };
    }

    private static ReplicaNeed needOfKeys(BucketDefinition bucket, ReplicaSlots slots) {
        return bucket.options().linearizable()
                ? new ReplicaNeed(
                        slots.readSlotCount() / 2 + 1,
                        "is needed for a majority of the registers in bucket '" + bucket.name() + "'")
                : new ReplicaNeed(1, "has the last replica of keys in bucket '" + bucket.name() + "'");
    }

    /**
     * Any N - W + 1 replicas together have every write that W replicas have acknowledged. A majority has every change of
     * a register, and a bounded bucket may evict any value.
     */
    private static List<ReplicaNeed> needsOfKeysAndWrites(BucketDefinition bucket, ReplicaSlots slots) {
        ReplicaNeed keys = needOfKeys(bucket, slots);
        if (bucket.options().linearizable() || bucket.options().maxBytes().isPresent()) {
            return List.of(keys);
        }
        String reason = "may have the only copy of acknowledged writes in bucket '" + bucket.name() + "' (W = "
                + slots.writeQuorum() + ")";
        return List.of(keys, new ReplicaNeed(slots.readSlotCount() - slots.writeQuorum() + 1, reason));
    }

    private static String obstacle(ClusterState state, List<NodeId> others, Predicate<NodeId> isResponsive) {
        List<String> missing = others.stream()
                .filter(isResponsive.negate())
                .map(state::describe)
                .toList();
        return missing.isEmpty()
                ? "other replicas are being rebuilt"
                : "there is no response from " + String.join(" and ", missing);
    }
}
