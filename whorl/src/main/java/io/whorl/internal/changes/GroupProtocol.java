package io.whorl.internal.changes;

import io.whorl.api.BucketMismatchException;
import io.whorl.api.KeyEvent;
import io.whorl.api.Outcome;
import io.whorl.api.ReplicasFailedException;
import io.whorl.core.feature.changes.ChangeToken;
import io.whorl.core.feature.changes.FollowPosition;
import io.whorl.core.feature.register.LockLease;
import io.whorl.internal.changes.GroupRegister.GroupSnapshot;
import io.whorl.internal.changes.GroupState.GroupSeat;
import io.whorl.internal.changes.GroupState.PartitionSpan;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.ChangeReservation;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one consumer does to the {@link GroupState}. Each {@link #step} reads the group's register, and changes it by a
 * compare-and-set if needed. No consumer leads: each computes its own target from the list of consumers.
 *
 * <ol>
 *   <li>A consumer claims its target once no other consumer owns any of it, and starts a stream at the saved positions.
 *   <li>Each of its writes is a heartbeat, which saves its positions and renews its lease. The others remove a consumer whose
 *       heartbeat has been silent for longer than the lease.
 *   <li>Its handler receives a change only after a heartbeat has saved the floor of that change ({@link FloorGuard}).
 *   <li>When its target changes, a consumer stops its stream, waits for the call in progress, and releases its partitions.
 *   <li>If that call has ended after the partitions were lost, the consumer asks for its key to be delivered again. It claims
 *       nothing before that, so its handler has one call at a time.
 *   <li>If the call hangs, the consumer gives up its seat until the call has ended, so that the others share its target.
 *       They put off the key of that call ({@link BusyKeys}). A hanging call starts these steps even if no target changes.
 * </ol>
 *
 * <p>On a slow network, a distant consumer would lose every compare-and-set, and then its lease. A consumer that has lost a slow
 * one therefore reserves the register for its next steps, as a transaction does. The longest wait goes first.
 *
 * <p>Every decision follows from the state that was read, so a write with an unknown outcome needs no special treatment.
 * Only a write that is known to be applied starts a stream, renews a lease, or ends the account of a share. Used by one
 * thread at a time, unless a method says otherwise.
 */
final class GroupProtocol<K, V> {
    /** A consumer whose heartbeat has not changed for this long is removed. */
    static final long SILENCE_NANOS = 10_000_000_000L;

    /** Counts from the sending of a heartbeat. Shorter than the silence, because clocks run at different rates. */
    private static final long LEASE_NANOS = 9_000_000_000L;

    private static final long MIN_HANG_NANOS = 10_000_000_000L;
    private static final long RENEWAL_NANOS = 2_000_000_000L;
    private static final long SAVE_NANOS = 1_000_000_000L;

    /** How long a consumer keeps reserving the register after it has lost a write. */
    private static final long RESERVING_NANOS = 60_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(GroupProtocol.class);

    /** Receives the events on which the consumer's thread acts. Called on any thread. */
    interface GroupListener {
        /** Another step is due. */
        void onProgress();

        /** The consumer cannot continue, and should leave. */
        void onEnd(Throwable reason);

        /** Returns true once the handler must not be called again. */
        boolean isEnding();
    }

    /** What the application wants of the consumer. */
    enum Intent {
        STAY,
        LEAVE,
        /** The node is closing, so no late call could be reported. A call in progress keeps its partitions for a lease. */
        LEAVE_FOR_GOOD
    }

    private final ChangesHandle<K, V> changes;
    private final Consumer<? super KeyEvent<K, V>> handler;
    private final GroupRegister register;
    private final GroupListener listener;
    private final Platform platform;
    private final String description;
    private final long id;
    private final SilenceDetector silence = new SilenceDetector(SILENCE_NANOS);

    /** The group as last seen; null before the consumer has joined. */
    private GroupState known;

    private volatile GroupShare<K, V> share;
    private List<FollowPosition> savedPositions = List.of();
    private long heartbeat;
    private long renewedAt;

    /** When the last step succeeded. The first step counts as overdue, because the caller of {@code consume} waits for it. */
    private long steppedAt;

    private long reservesUntil;

    /** True while the consumer does without a seat, because the last call of a stopped share does not end. */
    private boolean isHung;

    /**
     * After this time such a call counts as hung. Leaving and returning stops the shares of the others, so slow handlers
     * would unseat each other for ever. The time therefore doubles after each return, until a share ends promptly.
     */
    private long hangNanos = MIN_HANG_NANOS;

    /**
     * After a call of this length, the consumer leaves its partitions to the others. That makes the call late, so it is repeated.
     * The time doubles whenever that happens, so that a call which is only slow ends in time at last.
     */
    private long maxCallNanos = 3 * MIN_HANG_NANOS;

    // The lag that a new stream inherits.
    private volatile long behindSince;
    private volatile long shareStartedAt;
    private volatile boolean hasTarget = true;

    /**
     * The outcome of a step that is yet to be written.
     *
     * @param endsShare whether the state accounts for all calls of the present share
     * @param claimed the partitions of the next share; none for no new share
     * @param positions the positions that the state saves; empty for none
     */
    private record GroupPlan(
            GroupState state, boolean endsShare, PartitionSpan claimed, List<FollowPosition> positions) {}

    GroupProtocol(
            ChangesHandle<K, V> changes,
            Consumer<? super KeyEvent<K, V>> handler,
            GroupRegister register,
            String description,
            GroupListener listener) {
        this.changes = changes;
        this.handler = handler;
        this.register = register;
        this.description = description;
        this.listener = listener;
        this.platform = changes.bucket().platform();
        this.id = platform.randomUuid().getMostSignificantBits();
        this.behindSince = platform.nanoTime();
        this.reservesUntil = behindSince;
        this.steppedAt = behindSince - SILENCE_NANOS;
    }

    /**
     * Takes one step. The first one joins the group, and creates it if needed.
     *
     * @param raisesBarrier whether to begin a new barrier
     * @param timeoutNanos extended to a lease while the consumers take turns, unless this one is joining, or its node is closing
     * @return the group afterwards; empty if it is gone
     * @throws io.whorl.api.WhorlException if a request fails, or if other consumers write first until the timeout
     */
    Optional<GroupState> step(Intent intent, boolean raisesBarrier, long timeoutNanos) {
        if (share != null) {
            share.lease().takeHungCall(MIN_HANG_NANOS).ifPresent(this::warnOfHungCall);
        }
        try {
            Optional<GroupState> group = readAndWrite(intent, raisesBarrier, timeoutNanos);
            steppedAt = platform.nanoTime();
            return group;
        } finally {
            register.release();
        }
    }

    private Optional<GroupState> readAndWrite(Intent intent, boolean raisesBarrier, long timeoutNanos) {
        long startedAt = platform.nanoTime();
        boolean reserves = startedAt - reservesUntil < 0;
        // The turns of the others may take most of a lease. A step that gave up sooner would waste its own turn.
        boolean mayAwaitTurn = intent == Intent.LEAVE || (intent == Intent.STAY && known != null);
        long turnDeadline = startedAt + (mayAwaitTurn ? Math.max(timeoutNanos, LEASE_NANOS) : timeoutNanos);
        long deadline = reserves ? turnDeadline : startedAt + timeoutNanos;
        for (GroupSnapshot seen = reserves ? reserve(intent, deadline) : register.read(timeoutNanos); ; ) {
            Optional<GroupState> stored = known == null ? Optional.of(groupToJoin(seen.state())) : seen.state();
            boolean isGone = known != null
                    && stored.filter(group -> group.id() == known.id()).isEmpty();
            if (isGone) {
                listener.onEnd(whyGone(stored));
            }
            if (stored.isEmpty()) {
                dropShare();
                return Optional.empty();
            }
            GroupState group = raisesBarrier && !isGone ? stored.get().withNextBarrier() : stored.get();
            GroupPlan plan = plan(group, ageNanos(seen), isGone ? Intent.LEAVE : intent);
            long sentAt = platform.nanoTime();
            if (needsWrite(stored.get(), plan, sentAt)) {
                boolean createsGroup = seen.state().isEmpty();
                GroupState next = withProgress(plan);
                seen = register.write(seen, next, remaining(deadline));
                if (!seen.applied()) {
                    if (platform.nanoTime() - startedAt >= ChangeReservation.MIN_CONTENTION_NANOS) {
                        reservesUntil = platform.nanoTime() + RESERVING_NANOS;
                        deadline = turnDeadline;
                        seen = reserve(intent, deadline);
                    }
                    continue;
                }
                onWritten(plan, next, seen.version(), sentAt, createsGroup);
            } else if (plan.endsShare()) {
                endShare();
            }
            return isGone ? Optional.empty() : Optional.of(adopt(plan.state()));
        }
    }

    /** A closing node cannot wait for its turn, so it counts as overdue. */
    private GroupSnapshot reserve(Intent intent, long deadline) {
        long waitedNanos = intent == Intent.LEAVE_FOR_GOOD ? SILENCE_NANOS : platform.nanoTime() - steppedAt;
        return register.reserve(waitedNanos, remaining(deadline));
    }

    private void warnOfHungCall(String event) {
        LOG.warn(
                "The handler of {} has not returned from {} for {} s. The consumer's other keys wait until another"
                        + " consumer takes them over. Give the handler a timeout, or correct the value",
                description,
                event,
                MIN_HANG_NANOS / 1_000_000_000L);
    }

    private long remaining(long deadline) {
        long nanos = deadline - platform.nanoTime();
        if (nanos <= 0) {
            throw new ReplicasFailedException(
                    Outcome.NOT_APPLIED, 0, 1, description + " was changed by other consumers until the timeout");
        }
        return nanos;
    }

    // ---- which group

    /** Returns the stored group, or a new one if there is none for this very bucket. */
    private GroupState groupToJoin(Optional<GroupState> stored) {
        GroupState created = GroupState.create(platform.randomUuid().getMostSignificantBits(), changes);
        ChangeToken own = created.progress();
        ChangeToken other = stored.orElse(created).progress();
        if (other.cluster() != own.cluster() || other.bucket() < own.bucket()) {
            return created;
        }
        if (other.bucket() > own.bucket()) {
            throw bucketDropped();
        }
        GroupState group = stored.orElse(created);
        if (!Arrays.equals(other.prefix(), own.prefix()) || !group.partitions().equals(created.partitions())) {
            throw new IllegalArgumentException(
                    description + " exists with another prefix or part. All consumers of a"
                            + " group must follow the same keys: use another name, or remove the group with 'whorl group remove'");
        }
        return group;
    }

    private RuntimeException whyGone(Optional<GroupState> stored) {
        return stored.filter(group ->
                                group.progress().bucket() != known.progress().bucket())
                        .isPresent()
                ? bucketDropped()
                : new IllegalStateException(
                        description + " was removed; call consume again to start from the beginning");
    }

    private BucketMismatchException bucketDropped() {
        return new BucketMismatchException(
                "bucket '" + changes.bucket().definition().name()
                        + "' was dropped and created again; open it again, and call consume on the new handle");
    }

    /** There is no group to report to, but one may be created before a call in progress ends. */
    private void dropShare() {
        if (share != null) {
            share.onLost();
            share = share.lease().isDrained() ? null : share;
        }
    }

    // ---- deciding

    /** Leaves out the time that a test has skipped, in which living consumers could send no heartbeat. */
    private long ageNanos(GroupSnapshot seen) {
        long skippedMillis =
                changes.bucket().requests().node().clock().skipped().totalMillis();
        return Math.max(0, seen.age().toNanos() - TimeUnit.MILLISECONDS.toNanos(skippedMillis));
    }

    private GroupPlan plan(GroupState stored, long ageNanos, Intent intent) {
        Set<Long> silent = silence.observe(stored, ageNanos, platform.nanoTime());
        silent.remove(id);
        GroupState group = stored.without(silent);
        isHung |=
                share != null && share.isStoppedFor(hangNanos) && !share.lease().isDrained();
        boolean wantsSeat = intent == Intent.STAY && !isHung;
        if (wantsSeat && group.seat(id).isEmpty()) {
            group = group.with(new GroupSeat(id, 0, 0, PartitionSpan.NONE, 0, 0));
        }
        // Without a share, the seat may still have a claim whose outcome was unknown.
        GroupPlan plan = share == null
                ? new GroupPlan(released(group), false, PartitionSpan.NONE, List.of())
                : planShare(group, intent);
        group = withBusyKey(plan.state(), intent);
        PartitionSpan claimed = PartitionSpan.NONE;
        if (group.seat(id).filter(seat -> seat.owned().size() == 0).isPresent()) {
            if (!wantsSeat) {
                group = group.without(Set.of(id));
            } else if ((share == null || plan.endsShare()) && group.isUnowned(group.target(id))) {
                claimed = group.target(id);
                group = group.with(group.seat(id).orElseThrow().owning(claimed));
            }
        }
        return new GroupPlan(group, plan.endsShare(), claimed, plan.positions());
    }

    /** A consumer that is closed lets another one try its key, because its call may never end. */
    private GroupState withBusyKey(GroupState group, Intent intent) {
        Optional<byte[]> key = share == null || intent != Intent.STAY
                ? Optional.empty()
                : share.lease().keyOfLateCall();
        return key.isPresent()
                ? BusyKeys.marked(group, id, key.get(), share.clusterMillis())
                : BusyKeys.unmarked(group, id, platform);
    }

    /** Keeps or releases the present share, and stops its stream if needed. */
    private GroupPlan planShare(GroupState stored, Intent intent) {
        Optional<GroupSeat> owner = stored.seat(id).filter(seat -> seat.owned().equals(share.span()));
        if (owner.isEmpty()) {
            share.onLost();
            boolean isDrained = share.lease().isDrained();
            GroupState group = isDrained ? share.withLateCallsReported(stored) : stored;
            return new GroupPlan(released(group), isDrained, PartitionSpan.NONE, List.of());
        }
        if (intent != Intent.STAY
                || !share.isOfEpoch(stored)
                || !stored.target(id).equals(share.span())) {
            share.stop();
        } else if (!share.isStopped()
                && stored.seats().size() > 1
                && share.lease().isInCallFor(maxCallNanos)
                // A late Missed rewinds the group, which would make the same call late for the next consumer.
                && share.lease().lastKey() != null) {
            maxCallNanos *= 2;
            share.stop();
        }
        boolean isDrained = share.lease().isDrained();
        GroupState group = share.isOfEpoch(stored) ? share.withCurrentRedeliveries(stored) : stored;
        if (isDrained || (share.isOverdue() && intent != Intent.LEAVE_FOR_GOOD)) {
            share.lease().giveUp();
            group = released(group);
        } else if (!share.isStopped()) {
            group = group.with(owner.get().reaching(share.reachedBarrier()));
        }
        return new GroupPlan(
                group, isDrained, PartitionSpan.NONE, share.isOfEpoch(stored) ? share.positions() : List.of());
    }

    private GroupState released(GroupState group) {
        return group.seat(id)
                .map(seat -> group.with(seat.owning(PartitionSpan.NONE)))
                .orElse(group);
    }

    private boolean needsWrite(GroupState stored, GroupPlan plan, long now) {
        if (plan.claimed().size() > 0 || !plan.state().equals(stored)) {
            return true;
        }
        if (!plan.positions().isEmpty() && share.awaitsSave()) {
            return true;
        }
        boolean hasAdvanced = !plan.positions().isEmpty() && !plan.positions().equals(savedPositions);
        return stored.seat(id).isPresent() && now - renewedAt >= (hasAdvanced ? SAVE_NANOS : RENEWAL_NANOS);
    }

    /** Adds what every write carries: the positions, the heartbeat, the lag, and the silences of the others. */
    private GroupState withProgress(GroupPlan plan) {
        GroupState timed = silence.withSilences(plan.state(), platform.nanoTime());
        GroupState group = plan.positions().isEmpty() ? timed : timed.withPositions(share.span(), plan.positions());
        long lagMillis = TimeUnit.NANOSECONDS.toMillis(lagNanos());
        return group.seat(id)
                .map(seat -> group.with(seat.renewed(++heartbeat, lagMillis)))
                .orElse(group);
    }

    // ---- acting

    private void onWritten(GroupPlan plan, GroupState written, long version, long sentAt, boolean createdGroup) {
        renewedAt = sentAt;
        savedPositions = plan.positions();
        if (plan.endsShare()) {
            endShare();
        } else if (share != null) {
            share.lease().renew(version, sentAt);
            if (!plan.positions().isEmpty()) {
                share.onPositionsSaved(written);
            }
        }
        if (plan.claimed().size() > 0) {
            startShare(written, plan.claimed(), new LockLease(version, LEASE_NANOS, sentAt), createdGroup);
        }
    }

    private void endShare() {
        if (isHung) {
            hangNanos *= 2;
        } else if (!share.isOverdue()) {
            hangNanos = MIN_HANG_NANOS;
        }
        isHung = false;
        share = null;
    }

    private void startShare(GroupState group, PartitionSpan span, LockLease lease, boolean isFirst) {
        LOG.debug("A consumer of {} takes the partitions {}", description, span);
        GroupShare<K, V> started = new GroupShare<>(changes, handler, group, span, lease, listener::onProgress);
        shareStartedAt = platform.nanoTime();
        share = started;
        if (listener.isEnding()) {
            started.stop();
            return;
        }
        started.stream().ended().exceptionally(reason -> {
            listener.onEnd(reason.getCause());
            return null;
        });
        try {
            started.start(group, isFirst);
        } catch (RuntimeException e) {
            started.stop();
            throw e;
        }
    }

    private GroupState adopt(GroupState group) {
        known = group;
        hasTarget = group.seat(id).isEmpty() || group.target(id).size() > 0;
        behindSince = platform.nanoTime() - lagNanos();
        if (share != null && !share.isStopped()) {
            share.serve(group);
        }
        return group;
    }

    // ---- for the consumer's thread

    /** Returns true if the consumer waits for a call of its handler, or for another consumer to release partitions. */
    boolean isInTransition() {
        return share == null ? hasTarget : share.isStopped() && !isHung;
    }

    /** Returns true if the calls of the handler have all been accounted for. */
    boolean isSettled() {
        return share == null;
    }

    /** Returns true if the consumer had a seat when the group was last seen. */
    boolean isSeated() {
        return known.seat(id).isPresent();
    }

    /** Returns the present share. Can be called on any thread. */
    Optional<GroupShare<K, V>> share() {
        return Optional.ofNullable(share);
    }

    /** Returns the lag of the consumer, which a change of its partitions does not reset. Can be called on any thread. */
    long lagNanos() {
        GroupShare<K, V> current = share;
        long now = platform.nanoTime();
        long shareAge = now - shareStartedAt;
        if (current != null
                && current.stream().feed().isRunning()
                && current.lease().isValid()) {
            long lag = current.stream().lag().toNanos();
            if (lag < shareAge) {
                return lag;
            }
        }
        return hasTarget ? now - behindSince : 0;
    }
}
