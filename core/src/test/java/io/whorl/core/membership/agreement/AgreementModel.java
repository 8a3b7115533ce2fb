package io.whorl.core.membership.agreement;

import io.whorl.core.membership.agreement.AgreementModelNode.Effect;
import io.whorl.core.membership.agreement.AgreementModelNode.Memory;
import io.whorl.core.membership.agreement.AgreementModelNode.Packet;
import io.whorl.core.membership.agreement.AgreementModelNode.UnsyncedWrite;
import io.whorl.core.membership.agreement.Proposal.ProposalPhase;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.AgreementMessage.BallotRejected;
import io.whorl.core.message.AgreementMessage.Prepare;
import io.whorl.core.message.AgreementMessage.Promise;
import io.whorl.core.message.AgreementMessage.ProposalAccepted;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state space of a small cluster of {@link AgreementModelNode}s that agrees on its next epochs, in the most hostile
 * environment that the protocol permits.
 *
 * <p>A sent message stays in the network forever, and can be delivered at any time, any number of times, or never. This
 * covers loss, duplication and reordering. A node's writes are pending until a sync, which can happen at any time and
 * covers a prefix of them. A crash can also happen at any time, and discards the pending writes and the node's memory.
 * The model bounds the number of ballots per proposer, the number of pending writes per node, and the number of epochs.
 *
 * <p>A model state is a short {@code long[]}. It has one word per node for its memory, disk and pending writes, one
 * word for the number of ballots that each node has started, and a bit set of the sent messages. The words refer to
 * values by their {@link Interner} numbers, and each transition of a single node is computed only once.
 */
final class AgreementModel {
    private static final int MAX_VALUES = 1 << 16;
    private static final int MAX_PENDING_WRITES = 2;
    private static final int PACKET_WORDS = 8;
    private static final int MAX_PACKETS = PACKET_WORDS * Long.SIZE;
    private static final int NONE = 0;

    /**
     * The bounds of a search.
     *
     * @param initialState the state that all nodes know at the start
     * @param nodes the nodes
     * @param attempts the number of ballots that each node may start
     * @param lastEpoch the last epoch to decide
     * @param pendingWrites the number of pending writes per node. With 0, a write that no other node can observe before
     *     its sync is synced immediately, which leads to the same messages.
     * @param learning whether decisions are announced. If not, a decision is visible only through the acceptances.
     * @param desiredStates the states that the proposers want
     */
    record SearchScope(
            ClusterState initialState,
            List<NodeId> nodes,
            List<Integer> attempts,
            long lastEpoch,
            int pendingWrites,
            boolean learning,
            DesiredStates desiredStates) {}

    /** Supplies the state that a proposer wants in a given attempt, based on the state that it knows. */
    interface DesiredStates {
        ClusterState stateFor(ClusterState known, int node, int attempt);
    }

    /** An {@link Effect} expressed as interned numbers. */
    private record Transition(int memory, int[] stores, int[] sends) {}

    /**
     * The frequently used properties of a packet. {@code rank} orders its ballot, and a receiver of -1 means all nodes.
     */
    private record PacketInfo(Packet packet, ClusterMessage message, int from, int to, long rank) {}

    private final SearchScope scope;
    private final AgreementModelNode behaviour;
    private final Interner<Memory> memories = new Interner<>(MAX_VALUES);
    private final Interner<Voter> disks = new Interner<>(MAX_VALUES);
    private final Interner<UnsyncedWrite> pendingWrites = new Interner<>(MAX_VALUES);
    private final Interner<Packet> packets = new Interner<>(MAX_PACKETS);
    private final PacketInfo[] facts = new PacketInfo[MAX_PACKETS];
    private final Transition[][] deliveryTransitions = new Transition[MAX_VALUES][];
    private final Transition[][] startTransitions = new Transition[MAX_VALUES][];
    private final long[] promised = new long[MAX_VALUES];
    private final int nodes;

    AgreementModel(SearchScope scope, Flaw flaw) {
        this.scope = scope;
        this.behaviour = new AgreementModelNode(scope, flaw);
        this.nodes = scope.nodes().size();
    }

    SearchScope scope() {
        return scope;
    }

    long[] initialState() {
        long[] state = new long[nodes + 1 + PACKET_WORDS];
        for (int node = 0; node < nodes; node++) {
            Voter voter = Voter.of(scope.nodes().get(node), scope.initialState());
            state[node] = word(memories.number(Memory.of(voter)), disk(voter), NONE, NONE);
        }
        return state;
    }

    /** Passes every state that is reachable in one step to the consumer. */
    void successors(long[] state, Consumer<long[]> consumer) {
        steps(state, consumer);
        crashes(state, consumer);
    }

    /** Passes every state that is reachable by one crash to the consumer. */
    void crashes(long[] state, Consumer<long[]> consumer) {
        for (int node = 0; node < nodes; node++) {
            crash(state, node, consumer);
        }
    }

    /** Passes every state that is reachable in one step other than a crash to the consumer. */
    void steps(long[] state, Consumer<long[]> consumer) {
        for (int node = 0; node < nodes; node++) {
            attempt(state, node, consumer);
            sync(state, node, consumer);
        }
        for (int word = 0; word < PACKET_WORDS; word++) {
            for (long remaining = state[nodes + 1 + word]; remaining != 0; remaining &= remaining - 1) {
                deliver(state, word * Long.SIZE + Long.numberOfTrailingZeros(remaining), consumer);
            }
        }
    }

    /** Returns the messages that have been sent in a state. */
    List<Packet> sent(long[] state) {
        List<Packet> sent = new ArrayList<>();
        for (int number = 0; number < packets.size(); number++) {
            if (wasSent(state, number)) {
                sent.add(packets.value(number));
            }
        }
        return sent;
    }

    /** Returns the bit set of the messages that have been sent in a state. */
    long[] sentWords(long[] state) {
        long[] words = new long[PACKET_WORDS];
        System.arraycopy(state, nodes + 1, words, 0, PACKET_WORDS);
        return words;
    }

    private void attempt(long[] state, int node, Consumer<long[]> consumer) {
        int attempt = (int) (state[nodes] >>> (4 * node)) & 0xF;
        int number = memory(state, node);
        if (attempt >= scope.attempts().get(node) || !behaviour.mayBegin(memories.value(number))) {
            return;
        }
        startTransitions[number] = startTransitions[number] == null ? new Transition[16] : startTransitions[number];
        if (startTransitions[number][attempt] == null) {
            startTransitions[number][attempt] = transition(behaviour.begin(node, attempt, memories.value(number)));
        }
        long[] next = apply(state, node, startTransitions[number][attempt]);
        if (next != null) {
            next[nodes] += 1L << (4 * node);
            consumer.accept(pruneMessages(next));
        }
    }

    private void sync(long[] state, int node, Consumer<long[]> consumer) {
        if (firstPending(state, node) != NONE) {
            long[] next = state.clone();
            syncFirst(next, node);
            consumer.accept(pruneMessages(next));
        }
    }

    private void syncFirst(long[] state, int node) {
        UnsyncedWrite first = pendingWrites.value(firstPending(state, node) - 1);
        int memory = first.adopts() ? memories.number(Memory.of(first.disk())) : memory(state, node);
        state[node] = word(memory, disk(first.disk()), secondPending(state, node), NONE);
        first.sends().forEach(packet -> send(state, number(packet)));
    }

    private void crash(long[] state, int node, Consumer<long[]> consumer) {
        int disk = disk(state, node);
        long[] next = state.clone();
        next[node] = word(memories.number(Memory.of(disks.value(disk))), disk, NONE, NONE);
        consumer.accept(pruneMessages(next));
    }

    private void deliver(long[] state, int packet, Consumer<long[]> consumer) {
        PacketInfo info = facts[packet];
        boolean isForLearners = info.message instanceof ClusterMessage.StateUpdate
                || info.message instanceof BallotRejected
                || info.message instanceof ProposalAccepted;
        if (isForLearners && !scope.learning()) {
            return;
        }
        for (int node = info.to < 0 ? 0 : info.to; node <= (info.to < 0 ? nodes - 1 : info.to); node++) {
            int memory = memory(state, node);
            deliveryTransitions[memory] =
                    deliveryTransitions[memory] == null ? new Transition[MAX_PACKETS] : deliveryTransitions[memory];
            if (deliveryTransitions[memory][packet] == null) {
                deliveryTransitions[memory][packet] =
                        transition(behaviour.onPacket(memories.value(memory), info.packet));
            }
            long[] next = apply(state, node, deliveryTransitions[memory][packet]);
            if (next != null) {
                consumer.accept(pruneMessages(next));
            }
        }
    }

    /** Returns the state after a step of one node, or null if the node must wait for a sync first. */
    private long[] apply(long[] state, int node, Transition transition) {
        int first = firstPending(state, node);
        int second = secondPending(state, node);
        for (int write : transition.stores) {
            if (first == NONE) {
                first = write;
            } else if (second == NONE && scope.pendingWrites() == MAX_PENDING_WRITES) {
                second = write;
            } else {
                return null;
            }
        }
        long[] next = state.clone();
        next[node] = word(transition.memory, disk(state, node), first, second);
        for (int packet : transition.sends) {
            send(next, packet);
        }
        if (scope.pendingWrites() == 0 && transition.sends.length == 0 && transition.stores.length == 1) {
            syncFirst(next, node);
        }
        return next;
    }

    /**
     * Removes the messages that can have no further effect, so that states that differ only in them become equal:
     * <ul>
     *   <li>promises for a finished ballot, if the proposer can never start that ballot again;
     *   <li>the phase 1 request of such a ballot, once every disk has promised at least that ballot;
     *   <li>acceptances of a proposal that can never reach a majority.
     * </ul>
     */
    private long[] pruneMessages(long[] state) {
        for (int word = 0; word < PACKET_WORDS; word++) {
            for (long remaining = state[nodes + 1 + word]; remaining != 0; remaining &= remaining - 1) {
                int number = word * Long.SIZE + Long.numberOfTrailingZeros(remaining);
                if (isObsolete(state, facts[number])) {
                    state[nodes + 1 + word] &= ~Long.lowestOneBit(remaining);
                }
            }
        }
        return state;
    }

    private boolean isObsolete(long[] state, PacketInfo info) {
        if (info.message instanceof Promise promise) {
            boolean cannotRestart = promised[disk(state, info.to)] >= info.rank
                    || disks.value(disk(state, info.to)).known().epoch() >= promise.epoch();
            return cannotRestart && !waitsFor(state, info.to, promise.ballot(), info.from);
        }
        if (scope.learning()) {
            return false;
        }
        if (info.message instanceof Prepare prepare) {
            return disksThatPromised(state, info.rank) == nodes
                    && !waitsFor(state, info.from, prepare.ballot(), info.from);
        }
        if (info.message instanceof ProposalAccepted) {
            return acceptances(state, info) + nodes - disksThatPromised(state, info.rank + 1) <= nodes / 2;
        }
        return false;
    }

    /**
     * Returns true if the proposer is in phase 1 of this ballot and still lacks the promise of the given node. If that
     * node is the proposer itself, any missing promise counts.
     */
    private boolean waitsFor(long[] state, int proposer, Ballot ballot, int from) {
        Optional<Proposal> proposal = memories.value(memory(state, proposer)).proposal();
        return proposal.isPresent()
                && proposal.get().phase() == ProposalPhase.PREPARING
                && proposal.get().ballot().equals(ballot)
                && (from == proposer
                        || !proposal.get().responded().contains(scope.nodes().get(from)));
    }

    private int disksThatPromised(long[] state, long rank) {
        int count = 0;
        for (int node = 0; node < nodes; node++) {
            count += promised[disk(state, node)] >= rank ? 1 : 0;
        }
        return count;
    }

    private int acceptances(long[] state, PacketInfo reference) {
        int count = 0;
        for (int number = 0; number < packets.size(); number++) {
            if (facts[number].rank == reference.rank
                    && facts[number].message instanceof ProposalAccepted
                    && wasSent(state, number)) {
                count++;
            }
        }
        return count;
    }

    private Transition transition(Effect effect) {
        return new Transition(
                memories.number(effect.memory()),
                effect.stores().stream()
                        .mapToInt(write -> pendingWrites.number(write) + 1)
                        .toArray(),
                effect.sends().stream().mapToInt(this::number).toArray());
    }

    private int number(Packet packet) {
        int number = packets.number(packet);
        if (facts[number] == null) {
            long rank = packet.message() instanceof AgreementMessage info ? rank(info.ballot()) : 0;
            facts[number] = new PacketInfo(
                    packet,
                    packet.message(),
                    scope.nodes().indexOf(packet.from()),
                    scope.nodes().indexOf(packet.to()),
                    rank);
        }
        return number;
    }

    private int disk(Voter voter) {
        int number = disks.number(voter);
        promised[number] = voter.acceptor().promised().map(AgreementModel::rank).orElse(0L);
        return number;
    }

    /** Returns a number that orders ballots. It relies on node ids being between 1 and 15. */
    private static long rank(Ballot ballot) {
        return ballot.round() * 16 + ballot.proposer().value();
    }

    private void send(long[] state, int packet) {
        state[nodes + 1 + packet / Long.SIZE] |= 1L << packet;
    }

    private boolean wasSent(long[] state, int packet) {
        return (state[nodes + 1 + packet / Long.SIZE] & 1L << packet) != 0;
    }

    private static long word(int memory, int disk, int first, int second) {
        return memory | (long) disk << 16 | (long) first << 32 | (long) second << 48;
    }

    private static int memory(long[] state, int node) {
        return (int) state[node] & 0xFFFF;
    }

    private static int disk(long[] state, int node) {
        return (int) (state[node] >>> 16) & 0xFFFF;
    }

    private static int firstPending(long[] state, int node) {
        return (int) (state[node] >>> 32) & 0xFFFF;
    }

    private static int secondPending(long[] state, int node) {
        return (int) (state[node] >>> 48) & 0xFFFF;
    }
}
