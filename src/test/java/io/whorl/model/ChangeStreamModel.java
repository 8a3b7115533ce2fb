package io.whorl.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Models a follower that keeps a map of one partition with two keys and two replicas. See docs/internals/changes.md.
 *
 * <p>Replica A coordinates puts and deletes. Records travel with a dot, or without one as in read repair. Either replica
 * may prune its dot log, and A may lose everything that B lacks. The follower may ask either replica at any time.
 *
 * <p>Invariants: a replaced value never returns to the map without an announced rollback, and the map equals the
 * replicas once they have converged and the follower has nothing left to do.
 */
final class ChangeStreamModel implements Model<ChangeStreamModel.StreamState> {
    /** Simplifications that break the protocol. */
    enum StreamBug {
        NONE,
        /** The position takes the source's seen-set from a response that has only some of the keys. */
        POSITION_WITHOUT_RECORDS,
        /** Any replica may take over as the source. */
        SOURCE_BEHIND_FLOOR,
        /** The follower never gives up its floor. */
        LOST_WRITE_KEPT,
        /** The end of a listing is not announced, so the map keeps the keys that the listing lacked. */
        LISTED_WITHOUT_MISSED,
        /** The position becomes what the source had seen at the end of a listing. */
        LISTING_ENDS_AT_LAST_SEEN,
        /** Only the dot log is consulted, and not the records that have seen more than their replica. */
        REPAIRED_DELETE_NOT_DELIVERED
    }

    /** @param log for each key, the logged dots */
    record StreamReplica(List<ModelRecord> records, DotBitSet seen, List<DotBitSet> log) {
        StreamReplica merge(int key, ModelRecord record, DotBitSet announced) {
            DotBitSet dots = announced.union(record.siblings()).minus(seen);
            return new StreamReplica(
                    with(records, key, records.get(key).join(record)),
                    seen.union(dots),
                    with(log, key, log.get(key).union(dots)));
        }

        StreamReplica pruned() {
            return new StreamReplica(records, seen, NO_DOTS);
        }
    }

    /**
     * @param source the replica that served the last query, or -1 if there is none or it has restarted
     * @param map for each key, the delivered values
     * @param replaced the values that delivered states have replaced since the last rollback
     * @param nextListed the next key of the listing, or -1 outside a listing
     * @param listed what the listing has found so far
     */
    record StreamFollower(
            DotBitSet position,
            DotBitSet floor,
            int source,
            List<DotBitSet> map,
            DotBitSet replaced,
            int nextListed,
            List<DotBitSet> listed,
            DotBitSet seenAtListingStart) {
        StreamFollower withSource(int node) {
            return new StreamFollower(position, floor, node, map, replaced, nextListed, listed, seenAtListingStart);
        }

        StreamFollower at(DotBitSet dots) {
            return new StreamFollower(dots, floor, source, map, replaced, nextListed, listed, seenAtListingStart);
        }

        StreamFollower listing(int key, List<DotBitSet> found, DotBitSet seenAtStart) {
            return new StreamFollower(position, floor, source, map, replaced, key, found, seenAtStart);
        }

        StreamFollower withMap(List<DotBitSet> values) {
            return new StreamFollower(
                    position, floor, source, values, replaced, nextListed, listed, seenAtListingStart);
        }

        /** Adds to the floor, and notes which values the record has replaced. */
        StreamFollower observing(DotBitSet seen, ModelRecord record) {
            return new StreamFollower(
                    position,
                    floor.union(seen).union(record.history()),
                    source,
                    map,
                    replaced.union(record.history().minus(record.siblings())),
                    nextListed,
                    listed,
                    seenAtListingStart);
        }
    }

    /** @param wentBack whether the last step delivered a value that an earlier state had replaced */
    record StreamState(
            List<StreamReplica> replicas, StreamFollower follower, int writes, int incarnation, boolean wentBack) {
        StreamState with(int node, StreamReplica replica) {
            return new StreamState(
                    ChangeStreamModel.with(replicas, node, replica), follower, writes, incarnation, false);
        }

        StreamState with(StreamFollower next, DotBitSet delivered) {
            return new StreamState(
                    replicas,
                    next,
                    writes,
                    incarnation,
                    !follower.replaced.intersect(delivered).isEmpty());
        }
    }

    private static final int KEYS = 2;
    private static final int A = 0;
    private static final int B = 1;
    private static final int NO_NODE = -1;
    private static final int NOT_LISTING = -1;
    private static final DotBitSet NONE = DotBitSet.NONE;
    private static final List<DotBitSet> NO_DOTS = List.of(NONE, NONE);

    private final int maxWrites;
    private final StreamBug bug;

    ChangeStreamModel(int maxWrites, StreamBug bug) {
        this.maxWrites = maxWrites;
        this.bug = bug;
    }

    private static <T> List<T> with(List<T> list, int index, T element) {
        List<T> next = new ArrayList<>(list);
        next.set(index, element);
        return List.copyOf(next);
    }

    private static String keyName(int key) {
        return key == 0 ? "x" : "y";
    }

    @Override
    public StreamState initialState() {
        StreamReplica empty = new StreamReplica(List.of(ModelRecord.EMPTY, ModelRecord.EMPTY), NONE, NO_DOTS);
        StreamFollower follower = new StreamFollower(NONE, NONE, NO_NODE, NO_DOTS, NONE, NOT_LISTING, NO_DOTS, NONE);
        return new StreamState(List.of(empty, empty), follower, 0, 0, false);
    }

    // ---- Transitions.

    @Override
    public void transitions(StreamState state, TransitionSink<StreamState> transitions) {
        for (int key = 0; key < KEYS; key++) {
            write(state, key, true, transitions);
            write(state, key, false, transitions);
            replicate(state, key, transitions);
        }
        prune(state, A, transitions);
        prune(state, B, transitions);
        losePower(state, transitions);
        follow(state, transitions);
    }

    private void write(StreamState state, int key, boolean isPut, TransitionSink<StreamState> transitions) {
        StreamReplica replica = state.replicas.get(A);
        ModelRecord stored = replica.records.get(key);
        if (state.writes < maxWrites && (isPut || !stored.siblings().isEmpty())) {
            DotBitSet dot = replica.seen.next(A, state.incarnation);
            StreamReplica written = replica.merge(key, stored.write(dot, isPut, stored.history()), dot);
            transitions.add(
                    () -> "A " + (isPut ? "puts " : "deletes ") + keyName(key) + " with " + dot,
                    new StreamState(
                            with(state.replicas, A, written),
                            state.follower,
                            state.writes + 1,
                            state.incarnation,
                            false));
        }
    }

    private static void replicate(StreamState state, int key, TransitionSink<StreamState> transitions) {
        StreamReplica from = state.replicas.get(A);
        StreamReplica to = state.replicas.get(B);
        ModelRecord record = from.records.get(key);
        transitions.add(() -> "B pulls " + keyName(key), state.with(B, to.merge(key, record, from.log.get(key))));
        transitions.add(
                () -> "B receives " + keyName(key) + " by read repair", state.with(B, to.merge(key, record, NONE)));
    }

    private static void prune(StreamState state, int node, TransitionSink<StreamState> transitions) {
        if (state.replicas.get(B).seen.equals(state.replicas.get(A).seen)) {
            transitions.add(
                    () -> NodeBitSet.name(node) + " prunes its log",
                    state.with(node, state.replicas.get(node).pruned()));
        }
    }

    private static void losePower(StreamState state, TransitionSink<StreamState> transitions) {
        if (state.incarnation == 0) {
            StreamFollower follower = state.follower.source == A ? state.follower.withSource(NO_NODE) : state.follower;
            transitions.add(
                    () -> "A loses its disk, and is rebuilt from B",
                    new StreamState(with(state.replicas, A, state.replicas.get(B)), follower, state.writes, 1, false));
        }
    }

    private void follow(StreamState state, TransitionSink<StreamState> transitions) {
        StreamFollower follower = state.follower;
        for (int node = A; node <= B; node++) {
            StreamReplica replica = state.replicas.get(node);
            if (node == follower.source
                    || replica.seen.containsAll(follower.floor)
                    || bug == StreamBug.SOURCE_BEHIND_FLOOR) {
                if (follower.nextListed == NOT_LISTING) {
                    poll(state, node, transitions);
                } else {
                    list(state, node, transitions);
                }
            } else if (bug != StreamBug.LOST_WRITE_KEPT) {
                // The follower cannot tell a lost write from an unreachable replica, so it may give up at any time.
                transitions.add(
                        () -> "The follower gives up its floor, and announces a rollback",
                        state.with(
                                new StreamFollower(NONE, NONE, NO_NODE, follower.map, NONE, 0, NO_DOTS, NONE), NONE));
            }
        }
    }

    /** A response carries one key. It is complete if no other key is missing. */
    private void poll(StreamState state, int node, TransitionSink<StreamState> transitions) {
        StreamReplica replica = state.replicas.get(node);
        StreamFollower follower = state.follower;
        DotBitSet missing = replica.seen.minus(follower.position);
        if (!replica.log.get(0).union(replica.log.get(1)).containsAll(missing)) {
            transitions.add(
                    () -> "The log of " + NodeBitSet.name(node) + " does not reach back",
                    state.with(follower.listing(0, NO_DOTS, NONE), NONE));
            return;
        }
        for (int key = 0; key < KEYS; key++) {
            ModelRecord record = replica.records.get(key);
            DotBitSet dots = missing.intersect(replica.log.get(key));
            boolean hasOwnContext =
                    !replica.seen.containsAll(record.history()) && bug != StreamBug.REPAIRED_DELETE_NOT_DELIVERED;
            if (!dots.isEmpty() || hasOwnContext) {
                DotBitSet covered = bug == StreamBug.POSITION_WITHOUT_RECORDS ? replica.seen : dots;
                StreamFollower next = follower.withSource(node)
                        .observing(replica.seen, record)
                        .withMap(with(follower.map, key, record.siblings()))
                        .at(follower.position.union(covered));
                String name = keyName(key);
                transitions.add(
                        () -> NodeBitSet.name(node) + " delivers " + name + " with " + record.siblings(),
                        state.with(next, record.siblings()));
            }
        }
    }

    /** A page carries one key. */
    private void list(StreamState state, int node, TransitionSink<StreamState> transitions) {
        StreamReplica replica = state.replicas.get(node);
        StreamFollower follower = state.follower;
        int key = follower.nextListed;
        ModelRecord record = replica.records.get(key);
        DotBitSet seenAtStart =
                key == 0 || bug == StreamBug.LISTING_ENDS_AT_LAST_SEEN ? replica.seen : follower.seenAtListingStart;
        List<DotBitSet> found = with(follower.listed, key, record.siblings());
        StreamFollower next = follower.withSource(node).observing(replica.seen, record);
        if (!record.siblings().isEmpty()) {
            next = next.withMap(with(follower.map, key, record.siblings()));
        }
        if (key < KEYS - 1) {
            next = next.listing(key + 1, found, seenAtStart);
        } else {
            next = next.withMap(bug == StreamBug.LISTED_WITHOUT_MISSED ? next.map : found)
                    .at(seenAtStart)
                    .listing(NOT_LISTING, NO_DOTS, NONE);
        }
        transitions.add(
                () -> NodeBitSet.name(node) + " lists " + keyName(key) + " with " + record.siblings(),
                state.with(next, record.siblings()));
    }

    // ---- Invariants.

    @Override
    public Optional<String> findViolation(StreamState state) {
        if (state.wentBack) {
            return Optional.of("The map has gone back to a replaced value");
        }
        StreamReplica a = state.replicas.get(A);
        StreamReplica b = state.replicas.get(B);
        List<DotBitSet> values = a.records.stream().map(ModelRecord::siblings).toList();
        boolean converged = a.records.equals(b.records) && a.seen.equals(b.seen);
        return converged && !values.equals(state.follower.map) && isIdle(state)
                ? Optional.of("The map has " + state.follower.map + ", but the replicas have " + values)
                : Optional.empty();
    }

    /** Returns true if no step of the follower changes anything but its source. */
    private boolean isIdle(StreamState state) {
        List<StreamFollower> next = new ArrayList<>();
        follow(state, (description, successor) -> next.add(successor.follower.withSource(state.follower.source)));
        return next.stream().allMatch(state.follower::equals);
    }
}
