package io.whorl.core.membership.liveness;

import io.whorl.core.message.LivenessMessage;
import io.whorl.core.message.LivenessMessage.LivenessUpdate;
import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.meter.Counter;
import io.whorl.core.meter.Meters;
import io.whorl.core.ring.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the status of every other member: suspicions, their timeouts, and the updates to disseminate. It also refutes
 * suspicions about this node. Of two updates, the one with the higher refutation counter wins, and then the one with
 * the worse status (SWIM, section 4.2).
 */
final class MemberStatusTable {
    private final NodeId self;
    private final long processIncarnation;
    private final LivenessSettings settings;
    private final LocalHealth health;
    private final Meters meters;
    private final List<DetectorOutput> outputs;
    private final Map<NodeId, MemberView> views = new TreeMap<>();
    private final TreeSet<NodeId> suspected = new TreeSet<>();
    private final TreeSet<NodeId> toProbe = new TreeSet<>();
    private final GossipQueue gossip = new GossipQueue();
    private long refutationCounter;
    private long lastHeard;
    private boolean isolated;

    MemberStatusTable(
            NodeId self,
            long processIncarnation,
            LivenessSettings settings,
            LocalHealth health,
            Meters meters,
            List<DetectorOutput> outputs,
            long now) {
        this.self = self;
        this.processIncarnation = processIncarnation;
        this.settings = settings;
        this.health = health;
        this.meters = meters;
        this.outputs = outputs;
        this.lastHeard = now;
    }

    NodeId self() {
        return self;
    }

    long refutationCounter() {
        return refutationCounter;
    }

    /** Returns the number of members, including this node. */
    int count() {
        return views.size() + 1;
    }

    /**
     * Returns the number of members that determines the timeout of a suspicion. For a member of this node's zone, that
     * leaves out the unresponsive members of other zones, whose confirmations cannot arrive.
     */
    private int witnessesOf(MemberView suspect) {
        int witnesses = count();
        if (!suspect.isInOtherZone()) {
            for (MemberView view : views.values()) {
                witnesses -= view.isInOtherZone() && view.status != PeerStatus.ALIVE ? 1 : 0;
            }
        }
        return witnesses;
    }

    /**
     * Returns true if the member's silence suggests that this node is slow: the member is in this node's zone, or no
     * member is.
     */
    boolean isEvidenceOfHealth(MemberView member) {
        return !member.isInOtherZone() || views.values().stream().allMatch(MemberView::isInOtherZone);
    }

    Collection<MemberView> views() {
        return views.values();
    }

    MemberView view(NodeId member) {
        return views.get(member);
    }

    Collection<NodeId> others() {
        return views.keySet();
    }

    /** Starts tracking a member. */
    MemberView add(NodeId member, long now) {
        if (views.isEmpty()) {
            lastHeard = now;
        }
        MemberView view = new MemberView(member, now);
        views.put(member, view);
        return view;
    }

    /** Stops tracking a member. */
    void remove(NodeId member) {
        views.remove(member);
        suspected.remove(member);
        gossip.remove(member);
    }

    /**
     * Returns and clears the members that need an immediate probe, because an update contradicts this node's own
     * observations.
     */
    List<NodeId> drainToProbe() {
        List<NodeId> members = new ArrayList<>(toProbe);
        toProbe.clear();
        return members;
    }

    /**
     * Returns the updates to piggyback on a message. If the receiver is suspect or dead, that update comes first, so
     * that the receiver can refute it (Lifeguard's buddy system).
     */
    List<LivenessUpdate> updatesFor(NodeId receiver) {
        List<LivenessUpdate> updates = new ArrayList<>();
        MemberView view = views.get(receiver);
        boolean unfounded = view != null && view.suspicion != null && view.suspicion.isUnfounded();
        if (view != null && view.status != PeerStatus.ALIVE && !unfounded && view.processIncarnation != 0) {
            updates.add(view.toUpdate(self));
        }
        updates.addAll(gossip.take(LivenessMessage.MAX_UPDATES - 2, settings.maxTransmissions(count()), receiver));
        return updates;
    }

    /** Handles a new incarnation of a member, which starts as alive. */
    void onNewIncarnation(MemberView view, long newIncarnation, long now) {
        gossip.remove(view.id);
        view.reset(newIncarnation);
        revive(view, view.id, now);
    }

    /** Handles a message that came directly from the member. */
    void onContact(MemberView view, long counter, long now) {
        view.recordContact(now);
        lastHeard = now;
        if (isolated) {
            isolated = false;
            outputs.add(new DetectorOutput.IsolationEnded());
            // No refutation could arrive during the isolation, so restart the timeouts.
            suspected.forEach(member -> views.get(member).suspicion.restart(now));
        }
        onAlive(view, counter, view.id, now);
    }

    /**
     * Handles evidence, possibly relayed by another node, that the member was alive with the given refutation counter.
     */
    void onAlive(MemberView view, long counter, NodeId reporter, long now) {
        if (counter > view.refutationCounter) {
            view.refutationCounter = counter;
            view.suspicion = null;
            revive(view, reporter, now);
            gossip.add(view.toUpdate(reporter));
        } else if (view.suspicion != null && view.suspicion.isUnfounded()) {
            revive(view, reporter, now);
        }
    }

    private void revive(MemberView view, NodeId reporter, long now) {
        suspected.remove(view.id);
        view.suspicion = null;
        if (view.status != PeerStatus.ALIVE) {
            meters.add(Counter.MEMBERS_RETURNED);
            setStatus(view, PeerStatus.ALIVE, reporter, now);
        }
    }

    private void setStatus(MemberView view, PeerStatus status, NodeId reporter, long now) {
        PeerStatus before = view.status;
        long lasted = now - view.since;
        view.status = status;
        view.since = now;
        outputs.add(new DetectorOutput.StatusChanged(view.snapshot(), before, lasted, reporter));
    }

    /**
     * Handles the failure of this node's own probe. The member becomes suspect unless it has sent a message since the
     * probe started.
     */
    void onProbeFailed(MemberView view, long since, long now) {
        if (!view.wasHeardSince(since)) {
            suspect(view, self, lastHeard < since, now);
        }
    }

    private void suspect(MemberView view, NodeId reporter, boolean unfounded, long now) {
        if (view.status == PeerStatus.DEAD) {
            return;
        }
        if (view.suspicion == null || (view.suspicion.isUnfounded() && !unfounded)) {
            view.suspicion = new Suspicion(settings, reporter, now, unfounded);
            suspected.add(view.id);
            if (view.status == PeerStatus.ALIVE) {
                meters.add(Counter.MEMBERS_SUSPECTED);
                setStatus(view, PeerStatus.SUSPECT, reporter, now);
            }
            disseminate(view, reporter, unfounded);
        } else if (!unfounded && view.suspicion.confirm(reporter, count())) {
            disseminate(view, reporter, false);
        }
    }

    private void disseminate(MemberView view, NodeId reporter, boolean unfounded) {
        if (!unfounded && view.processIncarnation != 0) {
            gossip.add(view.toUpdate(reporter));
        }
    }

    private void declareDead(MemberView view, NodeId reporter, long now) {
        view.suspicion = null;
        suspected.remove(view.id);
        meters.add(Counter.MEMBERS_DIED);
        setStatus(view, PeerStatus.DEAD, reporter, now);
        disseminate(view, reporter, false);
    }

    /** Marks a member as dead after its announced shutdown. Later updates about that incarnation are ignored. */
    void onShutdown(MemberView view, long now) {
        suspected.remove(view.id);
        view.suspicion = null;
        view.shutDown = true;
        if (view.status != PeerStatus.DEAD) {
            view.status = PeerStatus.DEAD;
            view.since = now;
            outputs.add(new DetectorOutput.MemberShutDown(view.snapshot()));
        }
    }

    /** Applies an update from another node. Returns true if the update accused this node, which has refuted it. */
    boolean onUpdate(LivenessUpdate update, long now) {
        if (update.member().equals(self)) {
            return update.processIncarnation() == processIncarnation
                    && update.status() != PeerStatus.ALIVE
                    && refute(update);
        }
        MemberView view = views.get(update.member());
        if (view == null || update.processIncarnation() == 0) {
            return false;
        }
        if (view.processIncarnation == 0) {
            view.processIncarnation = update.processIncarnation();
        }
        if (view.processIncarnation != update.processIncarnation() || view.shutDown) {
            return false;
        }
        if (update.status() == PeerStatus.ALIVE) {
            onAlive(view, update.incarnation(), update.reporter(), now);
        } else if (update.incarnation() >= view.refutationCounter) {
            onAccusation(view, update, now);
        }
        return false;
    }

    private boolean refute(LivenessUpdate update) {
        if (update.incarnation() < refutationCounter) {
            return false;
        }
        refutationCounter = update.incarnation() + 1;
        health.degrade(1);
        meters.add(Counter.SUSPICIONS_REFUTED);
        gossip.add(new LivenessUpdate(self, processIncarnation, refutationCounter, PeerStatus.ALIVE, self));
        return true;
    }

    private void onAccusation(MemberView view, LivenessUpdate update, long now) {
        boolean newer = update.incarnation() > view.refutationCounter;
        if (view.status == PeerStatus.DEAD && !(newer && update.status() == PeerStatus.SUSPECT)) {
            view.refutationCounter = update.incarnation();
            return;
        }
        if (newer) {
            // The member has refuted since this view was formed, so the earlier suspicion or death is obsolete.
            view.refutationCounter = update.incarnation();
            view.suspicion = null;
            suspected.remove(view.id);
            if (view.status == PeerStatus.DEAD) {
                revive(view, update.reporter(), now);
            }
        }
        if (update.status() == PeerStatus.SUSPECT) {
            suspect(view, update.reporter(), false, now);
        } else if (view.wasHeardSince(now - settings.minSuspicionTimeout(count()))) {
            // This node has heard from the member recently, so it only suspects the member and probes it. The probe
            // also informs the member of the suspicion.
            suspect(view, update.reporter(), false, now);
            toProbe.add(view.id);
        } else {
            declareDead(view, update.reporter(), now);
        }
    }

    /** Marks this node as isolated if it has received no message for too long. */
    void detectIsolation(long now) {
        if (views.values().stream().allMatch(view -> view.shutDown)) {
            // All other members have shut down, so silence is expected.
            lastHeard = now;
        } else if (!isolated && now - lastHeard > settings.isolationTimeout(health.multiplier())) {
            isolated = true;
            meters.add(Counter.CUT_OFF);
            outputs.add(new DetectorOutput.IsolationStarted(now - lastHeard));
        }
    }

    /**
     * Declares the members dead whose suspicion has timed out, unless this node is isolated. This includes a member
     * that sends messages but does not refute, because it evidently receives none.
     */
    void expire(long now) {
        if (suspected.isEmpty()) {
            return;
        }
        detectIsolation(now);
        for (NodeId member : new ArrayList<>(suspected)) {
            MemberView view = views.get(member);
            Suspicion suspicion = view.suspicion;
            if (isolated || suspicion.isUnfounded() || suspicion.endsAt(witnessesOf(view)) > now) {
                continue;
            }
            declareDead(view, self, now);
        }
    }

    /** Returns the time at which the next suspicion times out, or {@link Long#MAX_VALUE} if there is none. */
    long wakeAt() {
        long first = Long.MAX_VALUE;
        if (!isolated) {
            for (NodeId member : suspected) {
                Suspicion suspicion = views.get(member).suspicion;
                if (!suspicion.isUnfounded()) {
                    first = Math.min(first, suspicion.endsAt(witnessesOf(views.get(member))));
                }
            }
        }
        return first;
    }

    /**
     * Shifts all timestamps forward by the length of a pause of this node, because that time is not evidence against
     * any member.
     */
    void shift(long nanos) {
        lastHeard += nanos;
        views.values().forEach(view -> view.shift(nanos));
    }
}
