package io.whorl.benchmarks.overload;

import java.util.List;
import java.util.Locale;

/**
 * One requirement for an overloaded cluster, and whether the cluster meets it.
 *
 * @param description the requirement
 * @param measured the measured result
 * @param isMet whether the result meets the requirement
 */
record OverloadRequirement(String description, String measured, boolean isMet) {
    /** Throughput and latency are judged after this many seconds, in which an overload looks like a burst. */
    static final int ADAPTATION_SECONDS = 4;

    private static final double MIN_SHARE_OF_PEAK = 0.8;
    private static final double MAX_REJECTION_MILLIS = 10;
    private static final double MAX_LATENCY_MILLIS = 250;
    private static final double MAX_SLOWDOWN = 2;
    private static final double SLACK_MILLIS = 5;
    private static final double MIN_ACCEPTED_SHARE = 0.99;

    /**
     * Evaluates all requirements.
     *
     * @param share the throughput under overload, as a share of the peak
     * @param before the phase at half of the peak, before the overload
     * @param overloaded the phase at three times the peak
     * @param after the phase at half of the peak, after the overload
     */
    static List<OverloadRequirement> evaluate(
            double share,
            OverloadPhase before,
            OverloadPhase overloaded,
            OverloadPhase after,
            PutAudit.PutAuditResult audit) {
        OutcomeStats outcomes = overloaded.from(0);
        double rejectionP99 = overloaded.from(ADAPTATION_SECONDS).rejectedMillis(99);
        double acceptedP99 = overloaded.from(ADAPTATION_SECONDS).acceptedMillis(99);
        OutcomeStats firstSecond = after.second(0);
        OutcomeStats laterSeconds = after.from(1);
        double acceptedShare = (double) laterSeconds.acceptedCount() / laterSeconds.offeredCount();
        double p99After = laterSeconds.acceptedMillis(99);
        double p99Before = before.from(1).acceptedMillis(99);
        return List.of(
                new OverloadRequirement(
                        "throughput from the fifth second on within 20 % of the peak",
                        format("%.0f %% of the peak", 100 * share), share >= MIN_SHARE_OF_PEAK),
                new OverloadRequirement(
                        "fast rejections: p99 within 10 ms from the fifth second on",
                        format("p99 %.2f ms", rejectionP99),
                        rejectionP99 <= MAX_REJECTION_MILLIS),
                new OverloadRequirement(
                        "rejected puts are not stored, and acknowledged puts are",
                        format(
                                "%d of %d rejected puts are stored, %d of %d acknowledged ones are not",
                                audit.stored(), audit.rejected(), audit.lost(), audit.acknowledged()),
                        audit.isClean()),
                new OverloadRequirement(
                        "accepted requests: p99 within 250 ms from the fifth second on, and never a failure",
                        format(
                                "p99 %.1f ms, %d timed out, %d other",
                                acceptedP99, outcomes.timedOutCount(), outcomes.otherFailureCount()),
                        acceptedP99 <= MAX_LATENCY_MILLIS
                                && outcomes.timedOutCount() == 0
                                && outcomes.otherFailureCount() == 0),
                new OverloadRequirement(
                        "recovery within a second: then 99 % accepted, and p99 at most twice the earlier p99 or 5 ms",
                        format(
                                "%d rejected in the first second, then %.1f %% accepted, p99 %.2f ms, before %.2f ms",
                                firstSecond.rejectedCount(), 100 * acceptedShare, p99After, p99Before),
                        acceptedShare >= MIN_ACCEPTED_SHARE
                                && p99After <= Math.max(MAX_SLOWDOWN * p99Before, SLACK_MILLIS)));
    }

    /** Evaluates a burst on an idle cluster. */
    static OverloadRequirement ofBurst(int sent, int succeeded) {
        return new OverloadRequirement(
                "a burst is accepted whole", format("%d of %d succeeded", succeeded, sent), succeeded == sent);
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    @Override
    public String toString() {
        return (isMet ? "met: " : "NOT MET: ") + description + " (" + measured + ")";
    }
}
