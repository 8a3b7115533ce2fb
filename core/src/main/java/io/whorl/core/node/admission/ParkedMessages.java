package io.whorl.core.node.admission;

import io.whorl.core.message.Delivery;
import io.whorl.core.spi.Lane;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds peers' requests until the lane knows the cluster state that they refer to. Each request keeps the epoch in
 * which it was sent. Bounded by count and bytes.
 */
public final class ParkedMessages {
    private static final int MAX_MESSAGES = 1_024;

    private final long maxBytes;
    private final List<ParkedMessage> messages = new ArrayList<>();
    private long bytes;

    /** A parked message and its trace. */
    public record ParkedMessage(Delivery delivery, Lane.Trace trace) {
        private long bytes() {
            return delivery.message().bytes();
        }
    }

    public ParkedMessages(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Parks a message. Returns false if there is no capacity, even after expired messages have been discarded. */
    public boolean park(ParkedMessage parked, long now) {
        long size = parked.bytes();
        if (!hasCapacity(size)) {
            messages.removeIf(message -> message.delivery.isExpired(now));
            bytes = messages.stream().mapToLong(ParkedMessage::bytes).sum();
        }
        boolean fits = hasCapacity(size);
        if (fits) {
            bytes += size;
            messages.add(parked);
        }
        return fits;
    }

    private boolean hasCapacity(long size) {
        return messages.isEmpty() || (messages.size() < MAX_MESSAGES && bytes + size <= maxBytes);
    }

    /** Removes and returns all messages, in the order of their arrival. */
    public List<ParkedMessage> takeAll() {
        List<ParkedMessage> taken = List.copyOf(messages);
        messages.clear();
        bytes = 0;
        return taken;
    }
}
