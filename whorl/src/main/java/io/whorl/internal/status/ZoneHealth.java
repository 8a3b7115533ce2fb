package io.whorl.internal.status;

import io.whorl.api.Liveness;
import io.whorl.api.MemberStatus;
import io.whorl.api.NodeStatus;
import io.whorl.api.Standing;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state of a zone and of its links, for the console and the command line. It is derived from the statuses of the
 * members that have responded to them.
 *
 * @param name {@code ""} for the members without a zone
 * @param members the ids of its members that have not been removed
 * @param responding how many of them have responded
 * @param away true if none has responded, and no member that has responded reaches one of them
 * @param cutFrom the zones that respond as this one does, but have no working link with it
 */
public record ZoneHealth(String name, List<String> members, int responding, boolean away, List<String> cutFrom) {

    /** Returns the zones in the order of their names, or an empty list unless there are several. */
    public static List<ZoneHealth> find(Collection<NodeStatus> statuses) {
        if (statuses.isEmpty()) {
            return List.of();
        }
        Map<String, List<String>> zones =
                Collections.max(statuses, Comparator.comparingLong(NodeStatus::epoch)).members().stream()
                        .filter(member -> member.standing() != Standing.REMOVED)
                        .collect(Collectors.groupingBy(
                                MemberStatus::zone,
                                TreeMap::new,
                                Collectors.mapping(MemberStatus::nodeId, Collectors.toList())));
        return zones.size() < 2
                ? List.of()
                : zones.keySet().stream().map(name -> of(name, zones, statuses)).toList();
    }

    private static ZoneHealth of(String name, Map<String, List<String>> zones, Collection<NodeStatus> statuses) {
        List<String> members = zones.get(name);
        List<NodeStatus> responding = statusesOf(members, statuses);
        List<String> cutFrom = zones.keySet().stream()
                .filter(other -> !other.equals(name) && isCut(members, zones.get(other), statuses))
                .toList();
        return new ZoneHealth(
                name, members, responding.size(), responding.isEmpty() && !reachAny(statuses, members), cutFrom);
    }

    private static boolean isCut(List<String> zone, List<String> other, Collection<NodeStatus> statuses) {
        List<NodeStatus> here = statusesOf(zone, statuses);
        List<NodeStatus> there = statusesOf(other, statuses);
        return !here.isEmpty() && !there.isEmpty() && !(reachAny(here, other) && reachAny(there, zone));
    }

    private static List<NodeStatus> statusesOf(List<String> members, Collection<NodeStatus> statuses) {
        return statuses.stream()
                .filter(status -> members.contains(status.nodeId()))
                .toList();
    }

    private static boolean reachAny(Collection<NodeStatus> observers, List<String> members) {
        return observers.stream()
                .flatMap(status -> status.members().stream())
                .filter(view -> members.contains(view.nodeId()))
                .anyMatch(view -> view.connected() && view.direct() && view.liveness() == Liveness.ALIVE);
    }

    /** Returns how a sentence refers to a zone. */
    public static String describe(String zone) {
        return zone.isEmpty() ? "the unnamed zone" : "zone " + zone;
    }
}
