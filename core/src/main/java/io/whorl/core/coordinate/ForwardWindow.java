package io.whorl.core.coordinate;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers which forwarded writes this incarnation of the node has received, so that a duplicate message is never
 * executed twice.
 *
 * <p>The memory is bounded. The window tracks the {@value #WIDTH} highest request numbers of each sender incarnation,
 * for the {@value #MAX_SENDERS} incarnations that have forwarded most recently. A number below the window may or may
 * not be a duplicate, and is rejected. A number is recorded even if this node rejects the write: the sender then tries
 * another node, so a duplicate of the message must not be executed here afterwards.
 */
public final class ForwardWindow {
    public static final int WIDTH = 8_192;
    static final int MAX_SENDERS = 4_096;

    private final Map<Long, SenderWindow> senders = new LinkedHashMap<>(16, 0.75f, true);
    private boolean hasEvicted;

    /** Whether a forwarded write has been received before. */
    public enum ForwardStatus {
        /** The number is new, and is now recorded. */
        NEW,
        /** The message is a duplicate. The response to the original has been or will be sent. */
        DUPLICATE,
        /** The number is below the window, so it is unknown whether the message is a duplicate. */
        TOO_OLD
    }

    /** Returns the status of a forward's number, and records the number if it is new. */
    public ForwardStatus record(long senderIncarnation, long number) {
        SenderWindow window = senders.get(senderIncarnation);
        if (window == null) {
            window = new SenderWindow(hasEvicted ? number : 0);
            senders.put(senderIncarnation, window);
            if (senders.size() > MAX_SENDERS) {
                senders.remove(senders.keySet().iterator().next());
                hasEvicted = true;
            }
        }
        return window.record(number);
    }

    /** Forgets the requests of an incarnation whose messages do not reach this lane any more. */
    public void forget(long senderIncarnation) {
        senders.remove(senderIncarnation);
    }

    private static final class SenderWindow {
        private final BitSet received = new BitSet(WIDTH);
        private long lowest;

        SenderWindow(long lowest) {
            this.lowest = lowest;
        }

        ForwardStatus record(long number) {
            if (number < lowest) {
                return ForwardStatus.TOO_OLD;
            }
            if (number >= lowest + WIDTH) {
                advance(number - WIDTH + 1);
            }
            int index = (int) (number % WIDTH);
            if (received.get(index)) {
                return ForwardStatus.DUPLICATE;
            }
            received.set(index);
            return ForwardStatus.NEW;
        }

        private void advance(long newLowest) {
            if (newLowest - lowest >= WIDTH) {
                received.clear();
            } else {
                for (long number = lowest; number < newLowest; number++) {
                    received.clear((int) (number % WIDTH));
                }
            }
            lowest = newLowest;
        }
    }
}
