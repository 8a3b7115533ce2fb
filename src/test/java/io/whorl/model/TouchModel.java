package io.whorl.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Models touches that race with a delete, with N=3 and W=2. See "Touch" in docs/internals/features.md.
 *
 * <p>A touch writes a copy of a value under a new dot, so a concurrent delete has not seen the copy. All values in this
 * model are copies of one original. Each request proceeds in rounds. In a round, the coordinator stores an event, and
 * one other replica acknowledges it with a report:
 *
 * <ul>
 *   <li>For a touch, the replica reports that the touched value was already deleted when it first learned of the touch.
 *       The coordinator then removes its copy.
 *   <li>For a delete, the replica reports the copies that remained when it first learned of the delete. The coordinator
 *       then removes those.
 *   <li>For a removal, the replica reports the copies that it currently stores, and the coordinator removes those too.
 * </ul>
 *
 * <p>Invariant: when all requests have completed, no copy is left if there was a delete, and the value still exists if
 * there was none.
 */
final class TouchModel implements Model<TouchModel.TouchModelState> {
    /** Simplifications that break the protocol. */
    enum TouchBug {
        NONE,
        /** Replicas do not report that the touched value was deleted. */
        NO_REPORT,
        /** Replicas do not report the copies that remain after a removal. */
        REMOVAL_IS_FINAL,
        /** A touch is withdrawn whenever its value was replaced, even by another touch. */
        WITHDRAWN_FOR_A_TOUCH,
        /** A replica that learns of a delete and of a copy in the same repair does not report the copy. */
        COPIES_IN_A_REPAIR_IGNORED
    }

    /** The bounds of the model. With {@code repairs}, any replica may send its record to another one at any time. */
    record TouchBounds(int touches, int deletes, boolean repairs) {}

    /** What a request is waiting for. */
    enum TouchModelPhase {
        NEW,
        TOUCH_SENT,
        DELETE_SENT,
        REMOVAL_SENT,
        DONE
    }

    /**
     * A touch or a delete.
     *
     * @param event the dot of the current round
     * @param touched the value that a touch copies
     * @param sent the record that the coordinator sends in the current round
     * @param reports for each replica, the copies that the coordinator must remove if that replica acknowledges
     */
    record TouchModelRequest(
            TouchModelPhase phase, DotBitSet event, DotBitSet touched, ModelRecord sent, List<DotBitSet> reports) {
        static TouchModelRequest of(TouchModelPhase phase, DotBitSet event, DotBitSet touched, ModelRecord sent) {
            return new TouchModelRequest(phase, event, touched, sent, Collections.nCopies(REPLICAS, DotBitSet.NONE));
        }

        static TouchModelRequest idle(TouchModelPhase phase) {
            return of(phase, DotBitSet.NONE, DotBitSet.NONE, ModelRecord.EMPTY);
        }
    }

    /** The replicas' records and the requests, touches first. */
    record TouchModelState(List<ModelRecord> replicas, List<TouchModelRequest> requests) {
        TouchModelState with(int node, ModelRecord record) {
            return new TouchModelState(replaced(replicas, node, record), requests);
        }

        TouchModelState with(int number, TouchModelRequest request) {
            return new TouchModelState(replicas, replaced(requests, number, request));
        }
    }

    private static final int REPLICAS = 3;

    /**
     * The original value. A fourth node writes it, so that each request can use the dots of one incarnation on every
     * replica.
     */
    private static final DotBitSet ORIGINAL = DotBitSet.of(3, 0, 0);

    private final TouchBounds bounds;
    private final TouchBug bug;

    TouchModel(TouchBounds bounds, TouchBug bug) {
        this.bounds = bounds;
        this.bug = bug;
    }

    private static <T> List<T> replaced(List<T> list, int index, T element) {
        List<T> next = new ArrayList<>(list);
        next.set(index, element);
        return List.copyOf(next);
    }

    @Override
    public TouchModelState initialState() {
        return new TouchModelState(
                Collections.nCopies(REPLICAS, new ModelRecord(ORIGINAL, ORIGINAL)),
                Collections.nCopies(bounds.touches + bounds.deletes, TouchModelRequest.idle(TouchModelPhase.NEW)));
    }

    @Override
    public void transitions(TouchModelState state, TransitionSink<TouchModelState> transitions) {
        for (int node = 0; node < REPLICAS; node++) {
            for (int number = 0; number < state.requests.size(); number++) {
                TouchModelRequest request = state.requests.get(number);
                if (request.phase == TouchModelPhase.NEW && number < bounds.touches) {
                    touch(state, number, node, transitions);
                } else if (request.phase == TouchModelPhase.NEW) {
                    delete(state, number, node, transitions);
                } else if (request.phase != TouchModelPhase.DONE && node != request.event.node()) {
                    acknowledge(state, number, node, transitions);
                }
            }
            for (int from = 0; bounds.repairs && from < REPLICAS; from++) {
                String description = NodeBitSet.name(from) + " repairs " + NodeBitSet.name(node);
                transitions.add(() -> description, receive(state, node, state.replicas.get(from)));
            }
        }
    }

    /**
     * Starts a touch. The coordinator copies any value that it stores, however stale. The quorum read before a touch
     * only makes that rarer.
     */
    private static void touch(
            TouchModelState state, int number, int node, TransitionSink<TouchModelState> transitions) {
        ModelRecord stored = state.replicas.get(node);
        if (stored.siblings().isEmpty()) {
            transitions.add(
                    () -> NodeBitSet.name(node) + " has nothing to touch",
                    state.with(number, TouchModelRequest.idle(TouchModelPhase.DONE)));
        }
        for (DotBitSet value : stored.siblings().singletons()) {
            DotBitSet event = stored.history().next(node, number);
            ModelRecord next = stored.write(event, true, value);
            transitions.add(
                    () -> NodeBitSet.name(node) + " touches " + value + " as " + event,
                    state.with(node, next)
                            .with(number, TouchModelRequest.of(TouchModelPhase.TOUCH_SENT, event, value, next)));
        }
    }

    private static void delete(
            TouchModelState state, int number, int node, TransitionSink<TouchModelState> transitions) {
        ModelRecord stored = state.replicas.get(node);
        DotBitSet event = stored.history().next(node, number);
        ModelRecord next = stored.write(event, false, stored.history());
        transitions.add(
                () -> NodeBitSet.name(node) + " deletes " + stored.siblings(),
                state.with(node, next)
                        .with(number, TouchModelRequest.of(TouchModelPhase.DELETE_SENT, event, DotBitSet.NONE, next)));
    }

    private void acknowledge(
            TouchModelState before, int number, int node, TransitionSink<TouchModelState> transitions) {
        TouchModelState state = receive(before, node, before.requests.get(number).sent);
        TouchModelRequest request = state.requests.get(number);
        DotBitSet reported = request.phase == TouchModelPhase.REMOVAL_SENT && bug != TouchBug.REMOVAL_IS_FINAL
                ? state.replicas.get(node).siblings()
                : request.reports.get(node);
        String description = NodeBitSet.name(node) + " acknowledges " + request.event;
        if (reported.isEmpty()) {
            transitions.add(() -> description, state.with(number, TouchModelRequest.idle(TouchModelPhase.DONE)));
            return;
        }
        int coordinator = request.event.node();
        ModelRecord stored = state.replicas.get(coordinator);
        DotBitSet removed = reported.union(stored.siblings());
        DotBitSet event = stored.history().next(coordinator, number);
        // A removal includes all earlier rounds. Otherwise two replicas that each missed one round would keep reporting
        // in turn forever.
        ModelRecord removal = new ModelRecord(
                DotBitSet.NONE, request.sent.history().union(removed).union(event));
        transitions.add(
                () -> description + ", and " + NodeBitSet.name(coordinator) + " removes " + removed,
                receive(state, coordinator, removal)
                        .with(
                                number,
                                TouchModelRequest.of(TouchModelPhase.REMOVAL_SENT, event, DotBitSet.NONE, removal)));
    }

    /** Merges a record, and captures the replica's report for each event that it learns of through this merge. */
    private TouchModelState receive(TouchModelState state, int node, ModelRecord record) {
        ModelRecord before = state.replicas.get(node);
        ModelRecord after = before.join(record);
        TouchModelState next = state.with(node, after);
        for (int number = 0; number < state.requests.size(); number++) {
            TouchModelRequest request = state.requests.get(number);
            if (!before.history().containsAll(request.event) && after.history().containsAll(request.event)) {
                List<DotBitSet> reports = replaced(request.reports, node, report(request, before, after));
                next = next.with(
                        number,
                        new TouchModelRequest(request.phase, request.event, request.touched, request.sent, reports));
            }
        }
        return next;
    }

    private DotBitSet report(TouchModelRequest request, ModelRecord before, ModelRecord after) {
        if (request.phase == TouchModelPhase.TOUCH_SENT) {
            boolean replaced = before.history().containsAll(request.touched)
                    && !before.siblings().containsAll(request.touched);
            boolean deleted = replaced && (before.siblings().isEmpty() || bug == TouchBug.WITHDRAWN_FOR_A_TOUCH);
            return deleted && bug != TouchBug.NO_REPORT ? request.event : DotBitSet.NONE;
        }
        if (request.phase == TouchModelPhase.REMOVAL_SENT) {
            return DotBitSet.NONE;
        }
        // A replica recognizes a copy by the timestamp of a value that it held before.
        boolean recognizesCopies = !before.siblings().isEmpty() && bug != TouchBug.COPIES_IN_A_REPAIR_IGNORED;
        return (recognizesCopies ? after : before).join(request.sent).siblings();
    }

    @Override
    public Optional<String> findViolation(TouchModelState state) {
        if (state.requests.stream().anyMatch(request -> request.phase != TouchModelPhase.DONE)) {
            return Optional.empty();
        }
        DotBitSet survivors = state.replicas.stream()
                .reduce(ModelRecord.EMPTY, ModelRecord::join)
                .siblings();
        if (bounds.deletes > 0 && !survivors.isEmpty()) {
            return Optional.of("The deleted value is resurrected as " + survivors);
        }
        return bounds.deletes == 0 && survivors.isEmpty() ? Optional.of("The value is lost") : Optional.empty();
    }
}
