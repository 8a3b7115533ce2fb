package io.whorl.core.ring.state;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.Slot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A randomized model of one partition of one bucket with strict quorums, while its slots are moved, added and removed.
 * It checks promise P5: a read that starts after a write was acknowledged must see that write.
 *
 * <p>The model includes nodes that learn epochs late, lost and delayed messages, network partitions, replica nodes that
 * are excluded or removed while they are alive, and nodes that lose a slot and get it back. It uses the production
 * classes for cluster states, changes and slots. It assumes that agreement on states works, and that a replica stores
 * what it acknowledges.
 */
final class MovesModel {
    private static final int STEPS = 900;

    final SplittableRandom random;
    final BrokenRule broken;
    final List<ClusterState> states = new ArrayList<>();
    private final List<ReplicaSlots> slots = new ArrayList<>();
    final List<MovesNode> nodes = new ArrayList<>();
    private final List<MovesMessage> network = new ArrayList<>();
    final TreeSet<NodeId> cutOff = new TreeSet<>();
    private final BitSet acknowledged = new BitSet();
    private final MovesModelSteps moves;
    int writes;
    int reads;
    final List<String> violations = new ArrayList<>();

    /**
     * A node: the index of the latest state that it knows, the writes that it stores, and the start epoch of the move
     * for which it has stopped serving reads.
     */
    static final class MovesNode {
        final NodeId id;
        int knownState;
        final BitSet data = new BitSet();
        long stopped;

        MovesNode(NodeId id, int knownState) {
            this.id = id;
            this.knownState = knownState;
        }
    }

    private static final class MovesWrite {
        final int id;
        int planned;
        final Map<NodeId, Long> acks = new TreeMap<>();
        boolean open = true;

        MovesWrite(int id, int planned) {
            this.id = id;
            this.planned = planned;
        }
    }

    private static final class MovesRead {
        final int planned;
        final BitSet expected;
        final BitSet received = new BitSet();
        final TreeSet<NodeId> pending;
        boolean open = true;

        MovesRead(int planned, BitSet must, List<NodeId> readers) {
            this.planned = planned;
            this.expected = must;
            this.pending = new TreeSet<>(readers);
        }
    }

    private enum MovesMessageType {
        PUT,
        GET,
        ACK,
        STALE,
        VALUES
    }

    /** A message, with the index of the latest state that its sender knew. Either the write or the read is null. */
    private record MovesMessage(
            MovesMessageType kind,
            MovesNode from,
            MovesNode to,
            int knownState,
            MovesWrite write,
            MovesRead read,
            BitSet values) {}

    MovesModel(long seed, BrokenRule broken) {
        this.random = new SplittableRandom(seed);
        this.broken = broken;
        List<Member> initialMembers = new ArrayList<>();
        for (int i = random.nextInt(1, 5); i > 0; i--) {
            initialMembers.add(newMember(0));
        }
        ModelQuorums quorums =
                broken == BrokenRule.ADDED_WITHOUT_WITNESS ? ModelQuorums.readingAll(random) : ModelQuorums.any(random);
        add(ClusterState.bootstrap(
                new ClusterId(7),
                "model",
                initialMembers,
                1,
                List.of(new BucketDefinition(1, "bucket", quorums.options()))));
        this.moves = new MovesModelSteps(this);
    }

    /** Runs the model for a fixed number of random steps. */
    void run() {
        for (int step = 0; step < STEPS; step++) {
            double choice = random.nextDouble();
            if (choice < 0.06) {
                beginWrite();
            } else if (choice < 0.13) {
                beginRead();
            } else if (choice < 0.84) {
                deliver();
            } else if (choice < 0.95) {
                moves.step();
            } else if (choice < 0.965) {
                moves.changeMembers();
            } else if (choice < 0.98) {
                learn(any(nodes), states.size() - 1);
            } else {
                partitionNetwork();
            }
        }
    }

    // ---- nodes and states

    Member newMember(int knownState) {
        int number = nodes.size() + 1;
        NodeId id = new NodeId(random.nextLong() & ~0xffL | number);
        nodes.add(new MovesNode(id, knownState));
        return Member.of(id, new Address("n" + number, 7701));
    }

    <T> T any(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    ClusterState latest() {
        return states.get(states.size() - 1);
    }

    ReplicaSlots latestSlots() {
        return slots.get(slots.size() - 1);
    }

    MovesNode node(NodeId id) {
        return nodes.stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
    }

    void add(ClusterState state) {
        states.add(state);
        slots.add(state.slots(state.bucket(1).orElseThrow(), 0));
    }

    private long slotChangeEpoch(int state) {
        return states.get(state).layout().slotChangeEpoch(0);
    }

    boolean connected(MovesNode a, MovesNode b) {
        return cutOff.contains(a.id) == cutOff.contains(b.id);
    }

    private void partitionNetwork() {
        cutOff.clear();
        if (random.nextInt(10) < 6) {
            for (int i = random.nextInt(1, 4); i > 0; i--) {
                cutOff.add(any(nodes).id);
            }
        }
    }

    /** Lets a node learn a state. The node drops its data if it has no role in the partition in that state. */
    void learn(MovesNode node, int state) {
        if (state > node.knownState) {
            node.knownState = state;
            ClusterState current = states.get(state);
            if (!current.replicaNodes(current.bucket(1).orElseThrow(), 0).contains(node.id)) {
                node.data.clear();
            }
        }
    }

    void learnAtLeast(MovesNode node, long epoch) {
        learn(node, (int) epoch - 1);
    }

    // ---- requests

    private void beginWrite() {
        MovesNode coordinator = any(nodes);
        MovesWrite write = new MovesWrite(++writes, coordinator.knownState);
        for (NodeId replicaNode : slots.get(coordinator.knownState).writers()) {
            send(MovesMessageType.PUT, coordinator, node(replicaNode), write, null, null);
        }
    }

    private void beginRead() {
        MovesNode coordinator = any(nodes);
        ReplicaSlots plan = slots.get(coordinator.knownState);
        List<NodeId> readers = new ArrayList<>(plan.readers());
        int quorum = plan.readQuorum();
        if (broken == BrokenRule.REMOVED_SLOT_NOT_READ) {
            plan.slots().stream().filter(Slot::required).forEach(slot -> readers.removeAll(slot.writers()));
            quorum = Math.min(quorum, plan.count());
        }
        if (readers.size() < quorum) {
            return;
        }
        while (readers.size() > quorum) {
            readers.remove(random.nextInt(readers.size()));
        }
        MovesRead read = new MovesRead(coordinator.knownState, (BitSet) acknowledged.clone(), readers);
        for (NodeId replicaNode : readers) {
            send(MovesMessageType.GET, coordinator, node(replicaNode), null, read, null);
        }
    }

    private void send(
            MovesMessageType kind, MovesNode from, MovesNode to, MovesWrite write, MovesRead read, BitSet values) {
        network.add(new MovesMessage(kind, from, to, from.knownState, write, read, values));
    }

    private void deliver() {
        if (network.isEmpty()) {
            return;
        }
        MovesMessage message = network.remove(random.nextInt(Math.max(0, network.size() - 12), network.size()));
        if (!connected(message.from, message.to)) {
            if (random.nextInt(10) < 7) {
                network.add(message);
            }
            return;
        }
        if (random.nextInt(20) == 0) {
            return;
        }
        if (random.nextInt(10) > 0) {
            learn(message.to, message.knownState);
        }
        if (message.knownState > message.to.knownState) {
            return;
        }
        switch (message.kind) {
            case PUT -> put(message.to, message.from, message.write);
            case GET -> get(message.to, message.from, message.read);
            case ACK -> onAck(message);
            case STALE -> onStale(message);
            case VALUES -> onValues(message);
        }
    }

    private boolean accepts(MovesNode replicaNode, int planned) {
        return broken == BrokenRule.STALE_EPOCH_ACCEPTED
                || states.get(planned).epoch() >= slotChangeEpoch(replicaNode.knownState);
    }

    private void put(MovesNode replicaNode, MovesNode from, MovesWrite write) {
        boolean accepted = accepts(replicaNode, write.planned);
        if (accepted) {
            replicaNode.data.set(write.id);
        }
        send(accepted ? MovesMessageType.ACK : MovesMessageType.STALE, replicaNode, from, write, null, null);
    }

    private void get(MovesNode replicaNode, MovesNode from, MovesRead read) {
        if (accepts(replicaNode, read.planned) && !hasStopped(replicaNode)) {
            send(MovesMessageType.VALUES, replicaNode, from, null, read, (BitSet) replicaNode.data.clone());
        } else {
            read.open = false;
        }
    }

    /** Returns true if the node has stopped serving reads for the current move, regardless of other slot changes. */
    private boolean hasStopped(MovesNode replicaNode) {
        return states.get(replicaNode.knownState)
                .layout()
                .move(0)
                .filter(move -> move.startEpoch() == replicaNode.stopped)
                .isPresent();
    }

    private void onAck(MovesMessage message) {
        MovesWrite write = message.write;
        if (!write.open) {
            return;
        }
        write.acks.put(message.from.id, states.get(message.knownState).epoch());
        ReplicaSlots plan = slots.get(write.planned);
        int count = 0;
        for (Slot slot : plan.slots()) {
            boolean slotAcknowledged = slotAcknowledges(write, slot);
            if (slot.required() && !slotAcknowledged && broken != BrokenRule.REQUIRED_SLOT_IGNORED) {
                return;
            }
            count += slot.counts() && slotAcknowledged ? 1 : 0;
        }
        if (count >= plan.writeQuorum()) {
            write.open = false;
            acknowledged.set(write.id);
        }
    }

    private boolean slotAcknowledges(MovesWrite write, Slot slot) {
        List<NodeId> required = broken == BrokenRule.MOVING_SLOT_ACKNOWLEDGED_BY_ONE
                        && slot.writers().size() > 1
                ? slot.writers().subList(0, 1)
                : slot.writers();
        return required.stream().allMatch(replicaNode -> hasAcknowledged(write, replicaNode));
    }

    private boolean hasAcknowledged(MovesWrite write, NodeId replicaNode) {
        Long acknowledgedIn = write.acks.get(replicaNode);
        return acknowledgedIn != null
                && (broken == BrokenRule.OLD_ACKNOWLEDGEMENT_COUNTS
                        || acknowledgedIn >= slotChangeEpoch(write.planned));
    }

    private void onStale(MovesMessage message) {
        MovesWrite write = message.write;
        if (!write.open) {
            return;
        }
        write.planned = message.to.knownState;
        for (NodeId replicaNode : slots.get(write.planned).writers()) {
            if (!hasAcknowledged(write, replicaNode)) {
                send(MovesMessageType.PUT, message.to, node(replicaNode), write, null, null);
            }
        }
    }

    private void onValues(MovesMessage message) {
        MovesRead read = message.read;
        if (!read.open) {
            return;
        }
        read.received.or(message.values);
        read.pending.remove(message.from.id);
        if (read.pending.isEmpty()) {
            read.open = false;
            reads++;
            read.expected.andNot(read.received);
            if (!read.expected.isEmpty()) {
                violations.add(
                        "a read of epoch " + states.get(read.planned).epoch() + " does not see " + read.expected);
            }
        }
    }

    int acknowledgedWrites() {
        return acknowledged.cardinality();
    }

    /** Returns the move in progress in the latest state. */
    Optional<Move> move() {
        return latest().layout().move(0);
    }
}
