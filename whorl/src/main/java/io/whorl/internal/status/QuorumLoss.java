package io.whorl.internal.status;

import io.whorl.api.BucketOptions;
import io.whorl.api.Liveness;
import io.whorl.api.MemberStatus;
import io.whorl.api.NodeStatus;
import io.whorl.api.Quorums;
import io.whorl.api.RingStatus;
import io.whorl.core.ring.EffectiveQuorums;
import io.whorl.internal.CountedNoun;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * A quorum that some members cannot reach, for the console and the command line. It is derived from the ring and from
 * each member's view of the others, so an idle cluster reveals it too.
 *
 * <p>The rules are those of {@code RequestParameters}, for requests with the options of their bucket. Moves are ignored.
 *
 * @param failsRequests false if reads and writes continue, and only changes of the cluster fail
 * @param description complete sentences that say what fails, and which members are missing
 */
public record QuorumLoss(boolean failsRequests, String description) {
    private static final int MAX_NAMES = 5;

    /** How much of a bucket or a partition is available. */
    private enum Availability {
        FULL,
        PARTIAL,
        NONE
    }

    /**
     * Returns the losses that the given members experience. Members that reach the same members share them.
     *
     * @param statuses the status of each member that has responded
     */
    public static List<QuorumLoss> find(
            Collection<NodeStatus> statuses, RingStatus ring, SortedMap<String, BucketOptions> buckets) {
        Map<Set<String>, List<NodeStatus>> sides = statuses.stream()
                .filter(status ->
                        status.stopped().isEmpty() && !status.members().isEmpty())
                .collect(Collectors.groupingBy(QuorumLoss::unreachable, LinkedHashMap::new, Collectors.toList()));
        List<QuorumLoss> losses = new ArrayList<>();
        sides.forEach((unreachable, side) -> {
            if (!unreachable.isEmpty()) {
                losses.addAll(ofSide(side, unreachable, ring, buckets));
            }
        });
        losses.sort(Comparator.comparing(loss -> !loss.failsRequests));
        return losses;
    }

    private static Set<String> unreachable(NodeStatus status) {
        return status.members().stream()
                .filter(member -> !member.local() && (!member.connected() || member.liveness() == Liveness.DEAD))
                .map(MemberStatus::nodeId)
                .collect(Collectors.toSet());
    }

    private static List<QuorumLoss> ofSide(
            List<NodeStatus> side, Set<String> unreachable, RingStatus ring, SortedMap<String, BucketOptions> buckets) {
        NodeStatus view = side.get(0);
        String cause = addresses(side.stream().map(NodeStatus::address).toList()) + " cannot reach "
                + addresses(view.members().stream()
                        .filter(member -> unreachable.contains(member.nodeId()))
                        .map(MemberStatus::address)
                        .toList());
        List<QuorumLoss> losses = new ArrayList<>();
        List<String> failures = failures(ring, buckets, unreachable);
        if (!failures.isEmpty()) {
            losses.add(new QuorumLoss(
                    true,
                    "No quorum: " + cause + ". " + String.join(" ", failures)
                            + (isOwnZoneComplete(view, unreachable)
                                    ? " Requests with local quorums need no other zone."
                                    : "")));
        }
        long voters = view.voters().stream()
                .filter(voter -> !unreachable.contains(voter))
                .count();
        if (!view.voters().isEmpty() && 2 * voters <= view.voters().size()) {
            // Without a bucket, the first request of any application has to create one.
            losses.add(new QuorumLoss(
                    buckets.isEmpty(),
                    "No quorum of voters: " + cause + ". Buckets and members cannot be added, changed or removed."));
        }
        return losses;
    }

    private static boolean isOwnZoneComplete(NodeStatus view, Set<String> unreachable) {
        String zone = view.member(view.nodeId()).map(MemberStatus::zone).orElse("");
        return !zone.isEmpty()
                && view.members().stream()
                        .noneMatch(member -> member.zone().equals(zone) && unreachable.contains(member.nodeId()));
    }

    private static List<String> failures(
            RingStatus ring, SortedMap<String, BucketOptions> buckets, Set<String> unreachable) {
        List<String> down = new ArrayList<>();
        List<String> impaired = new ArrayList<>();
        buckets.forEach((name, options) -> {
            Set<Availability> partitions = ring.preferenceLists().stream()
                    .map(preferenceList -> availability(preferenceList, options, unreachable))
                    .collect(Collectors.toSet());
            if (partitions.equals(Set.of(Availability.NONE))) {
                down.add(name);
            } else if (partitions.contains(Availability.NONE) || partitions.contains(Availability.PARTIAL)) {
                impaired.add(name);
            }
        });
        List<String> sentences = new ArrayList<>();
        if (!down.isEmpty()) {
            sentences.add("Reads and writes fail in " + buckets(down) + ".");
        }
        if (!impaired.isEmpty()) {
            sentences.add("Some requests fail in " + buckets(impaired) + ".");
        }
        return sentences;
    }

    private static Availability availability(
            List<String> preferenceList, BucketOptions options, Set<String> unreachable) {
        EffectiveQuorums quorums = EffectiveQuorums.of(options, preferenceList.size());
        long replicaNodes = countReachable(preferenceList.subList(0, quorums.count()), unreachable);
        boolean sloppy = options.quorums() == Quorums.SLOPPY;
        if (sloppy && preferenceList.size() == 2 && quorums.count() == 2 && replicaNodes == 1) {
            // Without a fallback node, one of two replica nodes suffices.
            return Availability.FULL;
        }
        long nodes = sloppy ? countReachable(preferenceList, unreachable) : replicaNodes;
        boolean reads = nodes >= quorums.readQuorum() && replicaNodes > 0;
        boolean writes = nodes >= quorums.writeQuorum();
        boolean deletes = replicaNodes >= Math.min(quorums.writeQuorum(), (quorums.count() + 1) / 2);
        if (reads && writes && deletes) {
            return Availability.FULL;
        }
        return reads || writes ? Availability.PARTIAL : Availability.NONE;
    }

    private static long countReachable(List<String> nodes, Set<String> unreachable) {
        return nodes.stream().filter(node -> !unreachable.contains(node)).count();
    }

    private static String addresses(List<String> addresses) {
        return abbreviate(addresses.stream().sorted().toList(), "other member");
    }

    private static String buckets(List<String> names) {
        return (names.size() == 1 ? "bucket " : "buckets ")
                + abbreviate(names.stream().map(name -> "'" + name + "'").toList(), "other");
    }

    private static String abbreviate(List<String> names, String other) {
        return names.size() <= MAX_NAMES
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMES)) + " and "
                        + CountedNoun.of(names.size() - MAX_NAMES, other);
    }
}
