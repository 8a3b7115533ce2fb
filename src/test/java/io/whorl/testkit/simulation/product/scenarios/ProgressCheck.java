package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.WhorlException;
import io.whorl.core.membership.liveness.PeerMonitor;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.product.scenarios.SickScenario.Sickness;
import io.whorl.testkit.simulation.world.Kernel;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that calls succeed in time while one node is sick. On virtual time every call has to, and not only 99 % of them.
 * The limits and their exceptions are those of docs/internals/sick-nodes.md, "Limits on latency".
 */
final class ProgressCheck {

    /** A write may have gone to the sick node if it began this close to the start of the sickness. */
    private static final long DETECTION_NANOS = 100 * Kernel.MILLI;

    /** A slow node has handed over its roles after this many of its round trips. */
    private static final int HANDOVER_ROUND_TRIPS = 20;

    private static final long LEADER_LIMIT_MILLIS = 1_000;
    private static final int MAX_REPORTED = 8;

    /** A kind of call, and the time that it may take. */
    enum CallKind {
        GET(150),
        SCAN(150),
        COUNTER_GET(150),
        REGISTER_GET(150),
        OPEN(150),
        PUT(300),
        ADD(300),
        DELETE(300),
        UPDATE(LEADER_LIMIT_MILLIS),
        REGISTER_CHANGE(LEADER_LIMIT_MILLIS),
        TRANSACTION(LEADER_LIMIT_MILLIS);

        private final long limitNanos;

        CallKind(long limitMillis) {
            this.limitNanos = limitMillis * Kernel.MILLI;
        }

        boolean isRead() {
            return this == GET || this == SCAN || this == COUNTER_GET || this == REGISTER_GET || this == OPEN;
        }

        /** Returns true if the call needs the coordinator of updates or the writer of a register. */
        boolean needsLeader() {
            return !isRead() && this != PUT && this != ADD;
        }
    }

    private final World world;
    private final Sickness sickness;
    private final boolean looksDistant;
    private final List<String> violations = new ArrayList<>();
    private long sickenedAt = Long.MAX_VALUE;

    /** @param looksDistant true if the node is slow, and the others cannot tell that from a second region */
    ProgressCheck(World world, Sickness sickness, boolean looksDistant) {
        this.looksDistant = looksDistant;
        this.world = world;
        this.sickness = sickness;
    }

    void onSickened() {
        sickenedAt = world.now();
    }

    /** Makes a call, and judges it if it has ended after the sickness began. No call may fail before that. */
    void judge(String caller, CallKind kind, Runnable call) {
        long beganAt = world.now();
        WhorlException failure = null;
        try {
            call.run();
        } catch (WhorlException e) {
            failure = e;
        }
        world.count(failure == null);
        boolean isAffected = world.now() >= sickenedAt;
        long sinceSickened = beganAt - sickenedAt;
        if (isAffected && !kind.isRead() && sinceSickened < DETECTION_NANOS) {
            return;
        }
        long tookNanos = world.now() - beganAt;
        if (failure != null || (isAffected && tookNanos > limitNanos(kind, sinceSickened))) {
            violations.add(OrderHistory.time(beganAt) + " " + kind + " on " + caller + " took "
                    + tookNanos / Kernel.MILLI + " ms" + (failure == null ? "" : " and failed: " + failure));
        }
    }

    private long limitNanos(CallKind kind, long sinceSickened) {
        if (sickness == Sickness.SLOW && kind.needsLeader()) {
            long handoverNanos = HANDOVER_ROUND_TRIPS * 2 * SickScenario.SLOW_LINK_NANOS;
            return kind.limitNanos + Math.max(0, handoverNanos - (looksDistant ? 0 : sinceSickened));
        }
        if (kind != CallKind.UPDATE && kind != CallKind.DELETE) {
            return kind.limitNanos;
        }
        // These wait for the coordinator of updates until it continues, or is presumed down.
        return kind.limitNanos
                + (sickness == Sickness.STUTTERING
                        ? SickScenario.STUTTER_NANOS
                        : Math.max(0, PeerMonitor.PRESUMED_DOWN_NANOS - sinceSickened));
    }

    void report() {
        if (!violations.isEmpty()) {
            world.violations()
                    .add(
                            Checker.UNAVAILABLE,
                            violations.size() + " calls were slow or failed while a node was " + sickness + " from "
                                    + OrderHistory.time(sickenedAt) + ":\n    "
                                    + String.join(
                                            "\n    ",
                                            violations.subList(0, Math.min(MAX_REPORTED, violations.size()))));
        }
    }
}
