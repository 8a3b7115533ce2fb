package io.whorl.internal.status;

import io.whorl.api.NodeStatus;
import io.whorl.core.membership.liveness.SickPeer;
import io.whorl.core.membership.liveness.SickPeer.Symptom;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Words a node's verdicts on sick members for its status, and for its gauges {@code member_ID_SYMPTOM_millis}. */
public final class SickMembers {

    /** What an operator should do about a sick member. */
    public static final String REMEDY = "Requests avoid it. Check its disk, its garbage collection and its network.";

    private static final String PREFIX = "member_";

    private SickMembers() {}

    static void addGauges(List<SickPeer> sick, Map<String, Long> gauges) {
        gauges.put("members_sick", (long) sick.size());
        sick.forEach(peer -> gauges.put(
                gaugeName(peer.id().toString(), peer.symptom()), TimeUnit.NANOSECONDS.toMillis(peer.nanos())));
    }

    private static String gaugeName(String nodeId, Symptom symptom) {
        return PREFIX + nodeId + "_" + symptom.name().toLowerCase(Locale.ROOT) + "_millis";
    }

    /**
     * Returns a sentence for each member that a node finds sick. All nodes describe the same symptom in the same words, so the
     * caller can remove duplicates.
     */
    public static List<String> describe(NodeStatus observer) {
        return observer.members().stream()
                .flatMap(member -> member.sickness().map(symptom -> member.address() + " " + symptom + ".").stream())
                .toList();
    }

    static String describe(Symptom symptom) {
        return switch (symptom) {
            case SILENT -> "is connected, but answers no request";
            case PAUSED -> "has just paused for 0.7 s or more";
            case SLOW -> "answers far more slowly than the other members";
        };
    }
}
