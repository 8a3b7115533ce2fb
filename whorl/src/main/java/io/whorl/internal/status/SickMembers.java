package io.whorl.internal.status;

import io.whorl.api.MemberStatus;
import io.whorl.api.Metrics;
import io.whorl.api.NodeStatus;
import io.whorl.core.liveness.SickPeer;
import io.whorl.core.liveness.SickPeer.Symptom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Carries a node's verdicts on sick members in its gauges, named {@code member_ID_SYMPTOM_millis}, and words them. */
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
    public static List<String> describe(NodeStatus observer, Metrics metrics) {
        List<String> sentences = new ArrayList<>();
        for (MemberStatus member : observer.members()) {
            for (Symptom symptom : Symptom.values()) {
                if (metrics.gauges().containsKey(gaugeName(member.nodeId(), symptom))) {
                    sentences.add(member.address() + " " + describe(symptom) + ".");
                }
            }
        }
        return sentences;
    }

    private static String describe(Symptom symptom) {
        return switch (symptom) {
            case SILENT -> "is connected, but answers no request";
            case PAUSED -> "has just paused for 0.7 s or more";
            case SLOW -> "answers far more slowly than the other members";
        };
    }
}
