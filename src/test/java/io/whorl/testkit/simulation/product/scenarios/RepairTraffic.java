package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.core.message.Message;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.testkit.simulation.world.MessageObserver;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Counts the bytes of values that each host sends and receives in pulls and streams. */
final class RepairTraffic implements MessageObserver {
    private final Map<Integer, Long> sent = new TreeMap<>();
    private final Map<Integer, Long> received = new TreeMap<>();

    @Override
    public boolean onSend(SimulatedHost from, long incarnation, long toIncarnation, Message message) {
        sent.merge(from.index(), bytesOf(message), Long::sum);
        return false;
    }

    @Override
    public void onDeliver(
            SimulatedHost from, long incarnation, SimulatedHost to, long toIncarnation, Message message, boolean mark) {
        received.merge(to.index(), bytesOf(message), Long::sum);
    }

    private static long bytesOf(Message message) {
        if (message instanceof TransferMessage.PullResponse response) {
            return bytesOf(response.entries())
                    + response.copies().stream()
                            .mapToLong(RepairTraffic::bytesOf)
                            .sum();
        }
        return message instanceof TransferMessage.StreamResponse response ? bytesOf(response.entries()) : 0;
    }

    private static long bytesOf(List<ReplicaMessage.KeyedRecord> entries) {
        return entries.stream()
                .flatMap(entry -> entry.record().siblings().stream())
                .mapToLong(sibling -> sibling.value().length)
                .sum();
    }

    /** Returns the most bytes that a host has sent or received. */
    long mostBytesOfOneNode() {
        return Stream.concat(sent.values().stream(), received.values().stream())
                .max(Long::compare)
                .orElse(0L);
    }

    void clear() {
        sent.clear();
        received.clear();
    }

    @Override
    public String toString() {
        return "sent " + sent + " and received " + received;
    }
}
