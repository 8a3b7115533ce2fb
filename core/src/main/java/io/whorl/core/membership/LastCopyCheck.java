package io.whorl.core.membership;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.state.ClusterState;
import java.util.List;
import java.util.Optional;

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
     * @param isPermanent true if the bucket has too few replicas to spare one; false if the objection ends when other
     *     members return or finish a rebuild
     */
    public record Objection(String reason, boolean isPermanent) {}

    /**
     * Returns an objection if the member has the last replica of a partition, or if registers have no majority without
     * it. There is none for a member that stored its data in memory, because that data has ended with its process.
     *
     * @param assumePersistent whether the member counts as storing its data on disk, if this node does not know
     */
    public static Optional<Objection> objection(
            ClusterState state, NodeId member, boolean assumePersistent, MembershipContext context) {
        if (!context.isPersistent(member).orElse(assumePersistent)) {
            return Optional.empty();
        }
        Optional<Objection> temporary = Optional.empty();
        for (BucketDefinition bucket : state.buckets()) {
            for (int partition = 0; partition < state.ring().partitions(); partition++) {
                ReplicaSlots slots = state.slots(bucket, partition);
                if (!slots.isReader(member)) {
                    continue;
                }
                int needed = bucket.options().linearizable() ? slots.readSlotCount() / 2 + 1 : 1;
                if (slots.readSlotCount() <= needed) {
                    return Optional.of(new Objection(describe(bucket), true));
                }
                List<NodeId> others = slots.readers().stream()
                        .filter(node -> !node.equals(member))
                        .toList();
                if (temporary.isEmpty()
                        && others.stream().filter(context::isResponsive).count() < needed) {
                    temporary = Optional.of(
                            new Objection(describe(bucket) + " while " + obstacle(state, others, context), false));
                }
            }
        }
        return temporary;
    }

    private static String describe(BucketDefinition bucket) {
        return bucket.options().linearizable()
                ? "is needed for a majority of the registers in bucket '" + bucket.name() + "'"
                : "has the last replica of keys in bucket '" + bucket.name() + "'";
    }

    private static String obstacle(ClusterState state, List<NodeId> others, MembershipContext context) {
        List<String> missing = others.stream()
                .filter(node -> !context.isResponsive(node))
                .map(state::describe)
                .toList();
        return missing.isEmpty()
                ? "other replicas are being rebuilt"
                : "there is no response from " + String.join(" and ", missing);
    }
}
