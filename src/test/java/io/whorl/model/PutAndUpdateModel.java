package io.whorl.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Models a put without a context that is concurrent with updates, with N=3 and R=W=2. See "A put and a concurrent update" in
 * docs/internals/order.md.
 *
 * <p>Node A coordinates the updates, and node C the put. The updates have later timestamps than the put, and a resolver that
 * would merge siblings. Messages arrive in any order. The put may complete at any time after its first acknowledgement.
 *
 * <p>Invariants (O3): no update merges the put with a value that the put replaces. No update is removed that began after
 * the put had completed, or that builds on the put. In the end, the key has one value: the put, or an update of it.
 */
final class PutAndUpdateModel implements Model<PutAndUpdateModel.PutAndUpdateState> {
    /** Simplifications that break the protocol. */
    enum PutAndUpdateBug {
        NONE,
        /** The put ignores a report that arrives after its quorum. */
        NO_LATE_REPORT,
        /** An update may build on a value that was reported to the put. */
        NO_FENCE,
        /** An update may merge a sibling whose own message has not arrived. */
        UNEXAMINED_MERGED,
        /** An update reads one replica, so that the quorums do not overlap. */
        READ_FROM_ONE
    }

    /** A record on its way to a node. */
    record RecordInFlight(int to, ModelRecord record, boolean isPut) {}

    /**
     * The caller of the updates.
     *
     * @param read the record on which its next update is based; null before the read
     * @param beganAfterPut whether the put had completed before that read
     * @param onPut the put, and the results that build on it
     * @param afterPut the results of the updates that began after the put had completed
     */
    record UpdatingCaller(
            ModelRecord read,
            boolean beganAfterPut,
            int writes,
            DotBitSet onPut,
            DotBitSet afterPut,
            boolean hasMerged) {}

    /** @param reported the result that A has reported and fenced, if any; null until the put's message reaches A */
    record PutProgress(boolean hasQuorum, DotBitSet reported, boolean mustRemove) {}

    /** The global state. */
    record PutAndUpdateState(
            List<ModelRecord> replicas, Set<RecordInFlight> messages, UpdatingCaller caller, PutProgress put) {
        PutAndUpdateState with(UpdatingCaller next) {
            return new PutAndUpdateState(replicas, messages, next, put);
        }

        PutAndUpdateState with(PutProgress next) {
            return new PutAndUpdateState(replicas, messages, caller, next);
        }

        PutAndUpdateState deliver(RecordInFlight message) {
            List<ModelRecord> merged = new ArrayList<>(replicas);
            merged.set(message.to, replicas.get(message.to).join(message.record));
            Set<RecordInFlight> remaining = new HashSet<>(messages);
            remaining.remove(message);
            return new PutAndUpdateState(merged, remaining, caller, put);
        }

        /** Stores a record on its coordinator, and sends it to the other nodes. */
        PutAndUpdateState replicate(int coordinator, ModelRecord record, boolean isPut) {
            Set<RecordInFlight> sent = new HashSet<>(messages);
            for (int node = 0; node < NODES; node++) {
                sent.add(new RecordInFlight(node, record, isPut));
            }
            return new PutAndUpdateState(replicas, sent, caller, put)
                    .deliver(new RecordInFlight(coordinator, record, isPut));
        }
    }

    private static final int NODES = 3;
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;
    private static final DotBitSet INITIAL = DotBitSet.NONE.next(B, 0);
    private static final DotBitSet PUT = DotBitSet.NONE.next(C, 0);

    private final int updates;
    private final PutAndUpdateBug bug;

    PutAndUpdateModel(int updates, PutAndUpdateBug bug) {
        this.updates = updates;
        this.bug = bug;
    }

    @Override
    public PutAndUpdateState initialState() {
        return new PutAndUpdateState(
                Collections.nCopies(NODES, new ModelRecord(INITIAL, INITIAL)),
                Set.of(),
                new UpdatingCaller(null, false, 0, PUT, DotBitSet.NONE, false),
                new PutProgress(false, null, false));
    }

    // ---- Transitions.

    @Override
    public void transitions(PutAndUpdateState state, TransitionSink<PutAndUpdateState> sink) {
        ModelRecord atC = state.replicas.get(C);
        if (!atC.history().containsAll(PUT)) {
            sink.add(() -> "C writes the put", state.replicate(C, atC.write(PUT, true, atC.history()), true));
        } else if (state.put.mustRemove) {
            ModelRecord removal = ModelRecord.EMPTY.write(PUT.next(C, 0), false, state.put.reported);
            sink.add(
                    () -> "C removes " + state.put.reported,
                    state.replicate(C, removal, false).with(new PutProgress(true, state.put.reported, false)));
        }
        state.messages.forEach(message -> deliver(state, message, sink));
        if (state.caller.read != null) {
            update(state, sink);
        } else if (state.caller.writes < updates) {
            for (int node = 0; node < NODES; node++) {
                read(state, node, sink);
            }
        }
    }

    private void deliver(PutAndUpdateState state, RecordInFlight message, TransitionSink<PutAndUpdateState> sink) {
        PutAndUpdateState next = state.deliver(message);
        if (message.isPut && message.to == A) {
            DotBitSet reported = next.replicas.get(A).siblings().minus(state.caller.onPut);
            boolean isIgnored = state.put.hasQuorum && bug == PutAndUpdateBug.NO_LATE_REPORT;
            next = next.with(new PutProgress(true, reported, !reported.isEmpty() && !isIgnored));
        } else if (message.isPut) {
            next = next.with(new PutProgress(true, state.put.reported, state.put.mustRemove));
        }
        sink.add(() -> NodeBitSet.name(message.to) + " receives " + message.record.siblings(), next);
    }

    private void read(PutAndUpdateState state, int node, TransitionSink<PutAndUpdateState> sink) {
        int other = bug == PutAndUpdateBug.READ_FROM_ONE ? node : (node + 1) % NODES;
        ModelRecord read = state.replicas.get(node).join(state.replicas.get(other));
        PutAndUpdateState next = withRead(state, read, state.put.hasQuorum);
        sink.add(() -> "The caller reads " + read.siblings(), next);
        sink.add(
                () -> "The caller reads " + read.siblings() + ", and repairs A",
                next.deliver(new RecordInFlight(A, read, false)));
    }

    private static PutAndUpdateState withRead(PutAndUpdateState state, ModelRecord read, boolean beganAfterPut) {
        UpdatingCaller caller = state.caller;
        return state.with(new UpdatingCaller(
                read, beganAfterPut, caller.writes, caller.onPut, caller.afterPut, caller.hasMerged));
    }

    /** A fenced update stays pending, as if its caller retried it. */
    private void update(PutAndUpdateState state, TransitionSink<PutAndUpdateState> sink) {
        UpdatingCaller caller = state.caller;
        ModelRecord current = state.replicas.get(A).join(caller.read);
        DotBitSet values = current.siblings();
        if (!values.equals(caller.read.siblings())) {
            sink.add(() -> "A returns " + values, withRead(state, current, caller.beganAfterPut));
            return;
        }
        boolean merges = values.singletons().size() > 1;
        boolean isBlocked = state.put.reported == null
                ? merges && bug != PutAndUpdateBug.UNEXAMINED_MERGED
                : !values.intersect(state.put.reported).isEmpty() && bug != PutAndUpdateBug.NO_FENCE;
        if (!isBlocked) {
            DotBitSet dot = current.history().next(A, 0);
            UpdatingCaller next = new UpdatingCaller(
                    null,
                    false,
                    caller.writes + 1,
                    values.intersect(caller.onPut).isEmpty() ? caller.onPut : caller.onPut.union(dot),
                    caller.beganAfterPut ? caller.afterPut.union(dot) : caller.afterPut,
                    merges);
            sink.add(
                    () -> "A updates " + values + " to " + dot,
                    state.replicate(A, current.write(dot, true, current.history()), false)
                            .with(next));
        }
    }

    // ---- Invariants.

    @Override
    public Optional<String> findViolation(PutAndUpdateState state) {
        if (state.caller.hasMerged) {
            return Optional.of("An update has merged the put with an older value");
        }
        if (state.put.mustRemove && state.caller.afterPut.containsAll(state.put.reported)) {
            return Optional.of("The put removes a later update");
        }
        boolean isQuiet = state.put.hasQuorum && !state.put.mustRemove && state.messages.isEmpty();
        boolean hasOneValue = state.replicas.stream()
                .map(ModelRecord::siblings)
                .allMatch(values -> values.singletons().size() == 1 && state.caller.onPut.containsAll(values));
        return isQuiet && !hasOneValue ? Optional.of("The key has the result of neither order") : Optional.empty();
    }
}
