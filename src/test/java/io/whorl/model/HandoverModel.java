package io.whorl.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Models how three replica nodes hand over the coordination of updates, with W=2. See "Handing over the coordination" in
 * docs/internals/order.md.
 *
 * <p>Each update increments one key, and may arrive at any node, whatever its sender's view. Node A restarts once, in an
 * orderly way and at any moment. The value of the key also stands for the replica's seen-set.
 *
 * <p>Invariants: each update builds on the one before (O2), and claims never wait for each other in a cycle.
 */
final class HandoverModel implements Model<HandoverModel.HandoverState> {
    /** Simplifications that break the protocol. */
    enum HandoverBug {
        NONE,
        /** A node coordinates whatever it receives. */
        NO_CLAIM,
        /** A node grants a claim while an admitted update is in flight. */
        EARLY_GRANT,
        /** A node that is behind does not read the key first. */
        NO_CATCH_UP,
        /** A claimant keeps the grants that it has received before another node closed. */
        GRANTS_OUTLIVE_CLOSE,
        /** No claimant grants the claim of another. */
        NO_PRIORITY
    }

    /** What a node is doing. It has at most one update at a time. */
    enum HandoverActivity {
        DOWN,
        NONE,
        CLAIMING,
        ADMITTED,
        REPLICATING
    }

    /**
     * A round of claims.
     *
     * @param grants the bits of the nodes that have granted the claim, or were passed over
     * @param seen the highest value that the grants have carried
     */
    record HandoverRound(int ticket, int grants, int seen, boolean isValid) {
        static final HandoverRound NONE = new HandoverRound(0, 0, 0, false);
    }

    /** @param round while the node is not claiming, a valid round means that it has the role */
    record HandoverNode(HandoverActivity activity, int value, int highestTicket, HandoverRound round) {
        HandoverNode with(HandoverActivity next, int nextValue) {
            return new HandoverNode(next, nextValue, highestTicket, round);
        }

        HandoverNode claiming(HandoverRound next) {
            return new HandoverNode(HandoverActivity.CLAIMING, value, Math.max(highestTicket, next.ticket), next);
        }

        HandoverNode revoked(int ticket) {
            HandoverRound invalid = new HandoverRound(round.ticket, round.grants, round.seen, false);
            return new HandoverNode(activity, value, Math.max(highestTicket, ticket), invalid);
        }
    }

    /** The global state. */
    record HandoverState(List<HandoverNode> nodes, int arrived, int written, boolean hasClosed) {
        HandoverState with(int index, HandoverNode node) {
            List<HandoverNode> next = new ArrayList<>(nodes);
            next.set(index, node);
            return new HandoverState(List.copyOf(next), arrived, written, hasClosed);
        }
    }

    private static final int NODES = 3;
    private static final int ALL = (1 << NODES) - 1;

    private final int updates;
    private final HandoverBug bug;

    HandoverModel(int updates, HandoverBug bug) {
        this.updates = updates;
        this.bug = bug;
    }

    @Override
    public HandoverState initialState() {
        HandoverNode idle = new HandoverNode(HandoverActivity.NONE, 0, 0, HandoverRound.NONE);
        return new HandoverState(Collections.nCopies(NODES, idle), 0, 0, false);
    }

    // ---- Transitions.

    @Override
    public void transitions(HandoverState state, TransitionSink<HandoverState> sink) {
        for (int index = 0; index < NODES; index++) {
            switch (state.nodes.get(index).activity) {
                case DOWN -> start(state, sink);
                case NONE -> receiveOrClose(state, index, sink);
                case CLAIMING -> claim(state, index, sink);
                case ADMITTED -> write(state, index, sink);
                case REPLICATING -> replicate(state, index, sink);
            }
        }
    }

    private static void start(HandoverState state, TransitionSink<HandoverState> sink) {
        HandoverNode node = state.nodes.get(0);
        sink.add(
                () -> "A starts",
                state.with(0, node.with(HandoverActivity.NONE, node.value))
                        .with(1, state.nodes.get(1).revoked(0))
                        .with(2, state.nodes.get(2).revoked(0)));
    }

    private void receiveOrClose(HandoverState state, int index, TransitionSink<HandoverState> sink) {
        HandoverNode node = state.nodes.get(index);
        if (state.arrived < updates) {
            HandoverNode next = node.round.isValid || bug == HandoverBug.NO_CLAIM
                    ? node.with(HandoverActivity.ADMITTED, node.value)
                    : node.claiming(newRound(state, index, node.highestTicket + 1));
            sink.add(
                    () -> NodeBitSet.name(index) + " receives an update",
                    new HandoverState(
                            state.with(index, next).nodes, state.arrived + 1, state.written, state.hasClosed));
        }
        if (index == 0 && !state.hasClosed) {
            HandoverNode down = new HandoverNode(HandoverActivity.DOWN, node.value, 0, HandoverRound.NONE);
            sink.add(
                    () -> "A closes", new HandoverState(state.with(0, down).nodes, state.arrived, state.written, true));
        }
    }

    private static HandoverRound newRound(HandoverState state, int index, int ticket) {
        int passedOver = state.nodes.get(0).activity == HandoverActivity.DOWN ? 1 : 0;
        return new HandoverRound(ticket, 1 << index | passedOver, 0, true);
    }

    /** The round ends in a step of its own, so the grants are in flight until then. */
    private void claim(HandoverState state, int index, TransitionSink<HandoverState> sink) {
        HandoverNode node = state.nodes.get(index);
        if (node.round.grants == ALL) {
            HandoverNode next = node.round.isValid
                    ? node.with(HandoverActivity.ADMITTED, node.value)
                    : node.claiming(newRound(state, index, node.round.ticket));
            sink.add(() -> NodeBitSet.name(index) + " ends its round", state.with(index, next));
        }
        for (int other = 0; other < NODES; other++) {
            if ((node.round.grants & 1 << other) == 0) {
                ask(state, index, other, sink);
            }
        }
    }

    private void ask(HandoverState state, int index, int other, TransitionSink<HandoverState> sink) {
        HandoverNode node = state.nodes.get(index);
        HandoverNode peer = state.nodes.get(other);
        HandoverRound round = node.round;
        int grants = round.grants | 1 << other;
        boolean hasPriority = bug != HandoverBug.NO_PRIORITY
                && (round.ticket == peer.round.ticket ? index < other : round.ticket < peer.round.ticket);
        if (peer.activity == HandoverActivity.DOWN) {
            boolean isValid = round.isValid && bug == HandoverBug.GRANTS_OUTLIVE_CLOSE;
            sink.add(
                    () -> NodeBitSet.name(index) + " passes over A",
                    state.with(index, node.claiming(new HandoverRound(round.ticket, grants, round.seen, isValid))));
        } else if (peer.activity == HandoverActivity.CLAIMING
                ? hasPriority
                : peer.activity == HandoverActivity.NONE || bug == HandoverBug.EARLY_GRANT) {
            HandoverRound next =
                    new HandoverRound(round.ticket, grants, Math.max(round.seen, peer.value), round.isValid);
            sink.add(
                    () -> NodeBitSet.name(other) + " grants the claim of " + NodeBitSet.name(index),
                    state.with(index, node.claiming(next)).with(other, peer.revoked(round.ticket)));
        }
    }

    private void write(HandoverState state, int index, TransitionSink<HandoverState> sink) {
        HandoverNode node = state.nodes.get(index);
        boolean reads = node.value < node.round.seen && bug != HandoverBug.NO_CATCH_UP;
        int value = 1
                + (reads
                        ? state.nodes.stream()
                                .filter(peer -> peer.activity != HandoverActivity.DOWN)
                                .mapToInt(HandoverNode::value)
                                .max()
                                .orElseThrow()
                        : node.value);
        HandoverState next = state.with(index, node.with(HandoverActivity.REPLICATING, value));
        sink.add(
                () -> NodeBitSet.name(index) + " writes " + value,
                new HandoverState(next.nodes, state.arrived, state.written + 1, state.hasClosed));
    }

    /** One other node stores the update, which completes it. The third node never gets it. */
    private static void replicate(HandoverState state, int index, TransitionSink<HandoverState> sink) {
        HandoverNode node = state.nodes.get(index);
        for (int other = 0; other < NODES; other++) {
            HandoverNode peer = state.nodes.get(other);
            String step = NodeBitSet.name(other) + " acknowledges " + node.value;
            if (other != index && peer.activity != HandoverActivity.DOWN) {
                sink.add(
                        () -> step,
                        state.with(index, node.with(HandoverActivity.NONE, node.value))
                                .with(other, peer.with(peer.activity, Math.max(peer.value, node.value))));
            }
        }
    }

    // ---- Invariants.

    @Override
    public Optional<String> findViolation(HandoverState state) {
        if (state.nodes.stream().noneMatch(node -> node.value == state.written)) {
            return Optional.of("Two updates have the same result");
        }
        List<HandoverState> successors = new ArrayList<>();
        transitions(state, (description, next) -> successors.add(next));
        return successors.isEmpty() && state.written < updates
                ? Optional.of("The claims wait for ever")
                : Optional.empty();
    }
}
