package io.whorl.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Models how concurrent updates of one key are serialized, with N=3 and R=W=2. See "An update" in docs/internals/order.md.
 *
 * <p>Each client reads the key from two replica nodes and adds its own entry to the value. The result is written only
 * if the key still has the value that the client read. Otherwise the client receives the current value and adds its
 * entry to that. Every client sends its update to the first replica node that it can reach.
 *
 * <p>Invariants: no entry is ever lost, and the key has a single value as long as all clients use the same first
 * replica node.
 */
final class UpdateModel implements Model<UpdateModel.UpdateModelState> {
    /** Simplifications that break the protocol. */
    enum UpdateBug {
        NONE,
        /** The value is written without checking whether the key has changed. */
        UNCHECKED,
        /** The value replaces everything that the replica node stores, like a put without a context. */
        ALL_REPLACED
    }

    /**
     * The bounds of the model.
     *
     * @param coordinators the number of replica nodes that clients may treat as the first one; 1 if all clients agree
     */
    record UpdateBounds(int clients, int coordinators) {}

    /**
     * The state of one client.
     *
     * @param read the record that the client has read, or null before the read
     * @param dot the dot of the client's write, once it has been made
     * @param entries the entries in the value that the client wrote; each entry is the dot of the write that added it
     */
    record UpdateClient(ModelRecord read, DotBitSet dot, DotBitSet entries, boolean isAcknowledged) {}

    /** The global state. */
    record UpdateModelState(List<ModelRecord> replicas, List<UpdateClient> clients) {
        UpdateModelState with(int node, ModelRecord record) {
            List<ModelRecord> next = new ArrayList<>(replicas);
            next.set(node, record);
            return new UpdateModelState(List.copyOf(next), clients);
        }

        UpdateModelState with(int number, UpdateClient client) {
            List<UpdateClient> next = new ArrayList<>(clients);
            next.set(number, client);
            return new UpdateModelState(replicas, List.copyOf(next));
        }

        /** Returns the entries that the given values contain. */
        DotBitSet entries(DotBitSet values) {
            DotBitSet entries = DotBitSet.NONE;
            for (UpdateClient client : clients) {
                entries = !client.dot.isEmpty() && values.containsAll(client.dot)
                        ? entries.union(client.entries)
                        : entries;
            }
            return entries;
        }
    }

    private static final int REPLICAS = 3;
    private final UpdateBounds bounds;
    private final UpdateBug bug;

    UpdateModel(UpdateBounds bounds, UpdateBug bug) {
        this.bounds = bounds;
        this.bug = bug;
    }

    @Override
    public UpdateModelState initialState() {
        UpdateClient client = new UpdateClient(null, DotBitSet.NONE, DotBitSet.NONE, false);
        return new UpdateModelState(
                Collections.nCopies(REPLICAS, ModelRecord.EMPTY), Collections.nCopies(bounds.clients, client));
    }

    // ---- Transitions.

    @Override
    public void transitions(UpdateModelState state, TransitionSink<UpdateModelState> transitions) {
        for (int number = 0; number < bounds.clients; number++) {
            for (int node = 0; node < REPLICAS; node++) {
                UpdateClient client = state.clients.get(number);
                if (client.read == null) {
                    read(state, number, node, transitions);
                } else if (client.dot.isEmpty() && node < bounds.coordinators) {
                    update(state, number, node, transitions);
                } else if (!client.dot.isEmpty() && !client.isAcknowledged && node != client.dot.node()) {
                    receive(state, number, node, transitions);
                }
            }
        }
    }

    private static void read(
            UpdateModelState state, int number, int node, TransitionSink<UpdateModelState> transitions) {
        int other = (node + 1) % REPLICAS;
        ModelRecord read = state.replicas.get(node).join(state.replicas.get(other));
        transitions.add(
                () -> "Client " + (number + 1) + " reads " + read.siblings() + " at " + NodeBitSet.name(node) + " and "
                        + NodeBitSet.name(other),
                state.with(number, new UpdateClient(read, DotBitSet.NONE, DotBitSet.NONE, false)));
    }

    /** Checks and writes in one step on the replica node. The client's read may be newer than the node's record. */
    private void update(UpdateModelState state, int number, int node, TransitionSink<UpdateModelState> transitions) {
        ModelRecord read = state.clients.get(number).read;
        ModelRecord stored = state.replicas.get(node);
        ModelRecord current = stored.join(read);
        if (bug == UpdateBug.NONE && !current.siblings().equals(read.siblings())) {
            transitions.add(
                    () -> NodeBitSet.name(node) + " returns the current value " + current.siblings() + " to client "
                            + (number + 1),
                    state.with(number, new UpdateClient(current, DotBitSet.NONE, DotBitSet.NONE, false)));
            return;
        }
        DotBitSet dot = stored.history().next(node, 0);
        DotBitSet replaced = bug == UpdateBug.ALL_REPLACED ? current.history() : read.history();
        DotBitSet entries = state.entries(read.siblings()).union(dot);
        transitions.add(
                () -> NodeBitSet.name(node) + " writes " + dot + " for client " + (number + 1) + ", with the entries "
                        + entries,
                state.with(node, stored.write(dot, true, replaced))
                        .with(number, new UpdateClient(read, dot, entries, false)));
    }

    /** Merges the coordinator's current record, which may be newer than the write itself, on another replica node. */
    private static void receive(
            UpdateModelState state, int number, int node, TransitionSink<UpdateModelState> transitions) {
        UpdateClient client = state.clients.get(number);
        ModelRecord sent = state.replicas.get(client.dot.node());
        transitions.add(
                () -> NodeBitSet.name(node) + " receives " + client.dot + ", which is acknowledged",
                state.with(node, state.replicas.get(node).join(sent))
                        .with(number, new UpdateClient(client.read, client.dot, client.entries, true)));
    }

    // ---- Invariants.

    @Override
    public Optional<String> findViolation(UpdateModelState state) {
        DotBitSet acknowledged = DotBitSet.NONE;
        for (UpdateClient client : state.clients) {
            acknowledged = client.isAcknowledged ? acknowledged.union(client.dot) : acknowledged;
        }
        for (int node = 0; node < REPLICAS; node++) {
            DotBitSet read = state.replicas
                    .get(node)
                    .join(state.replicas.get((node + 1) % REPLICAS))
                    .siblings();
            if (!state.entries(read).containsAll(acknowledged)) {
                return Optional.of(
                        "A read finds " + read + ", without the entry " + acknowledged.minus(state.entries(read)));
            }
            if (bounds.coordinators == 1 && read.singletons().size() > 1) {
                return Optional.of("A read finds two values, " + read);
            }
        }
        return Optional.empty();
    }
}
