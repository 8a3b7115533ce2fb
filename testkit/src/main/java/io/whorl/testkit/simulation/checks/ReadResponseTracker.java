package io.whorl.testkit.simulation.checks;

import io.whorl.core.message.Message;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.testkit.simulation.world.MessageObserver;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Records which nodes have responded to each sloppy get, so that one which needed no fallback node can be checked. */
public final class ReadResponseTracker implements MessageObserver {
    private final History history;

    /** Never iterated. */
    private final Map<SentReadId, ClientRequest> reads = new HashMap<>();

    private record SentReadId(long incarnation, long number) {}

    public ReadResponseTracker(History history) {
        this.history = history;
    }

    @Override
    public boolean onSend(SimulatedHost from, long incarnation, long toIncarnation, Message message) {
        if (message instanceof ReplicaMessage.Read sent && !sent.strict()) {
            ClientRequest read = history.cause();
            if (read != null && read.host == from && Arrays.equals(read.key, sent.key())) {
                if (reads.put(new SentReadId(incarnation, sent.request()), read) == null) {
                    read.readAttempts++;
                }
            }
        }
        return false;
    }

    @Override
    public void onDeliver(
            SimulatedHost from, long incarnation, SimulatedHost to, long toIncarnation, Message message, boolean mark) {
        if (message instanceof ReplicaMessage.ReadResponse response) {
            ClientRequest read = reads.get(new SentReadId(toIncarnation, response.request()));
            if (read != null) {
                read.readResponders.set(from.index());
            }
        }
    }

    /** Returns true if a full quorum of stable slots has responded to the only attempt of a get, and no other node. */
    static boolean hadOnlyReplicas(History history, ClientRequest read) {
        Optional<ReplicaSlots> slots = history.epochs().stableSlots(read, read.epoch);
        // After a pause, a timer can end the read before the responses that have arrived are counted.
        if (slots.isEmpty() || read.readAttempts != 1 || read.host.pausedBetween(read.startedAt, history.now()) > 0) {
            return false;
        }
        BitSet replicas = new BitSet();
        slots.get()
                .readers()
                .forEach(
                        node -> replicas.set(history.hostRegistry().hostOf(node).index()));
        // A coordinator that is a fallback node responds to itself without a message. It may have done so in place of a
        // replica node whose response has arrived, but is still queued.
        if (!replicas.get(read.host.index()) && read.host.hasQueuedTaskOf(read.number)) {
            return false;
        }
        int responses = read.readResponders.cardinality() + (replicas.get(read.host.index()) ? 1 : 0);
        return read.readResponders.stream().allMatch(replicas::get) && responses >= read.requiredResponses(slots.get());
    }
}
