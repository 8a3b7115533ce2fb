package io.whorl.internal.node;

import io.whorl.core.spi.Transport.ClientSession;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which calls of a client may wait in a full queue, as the blocking calls of the node's own application do. A member
 * has to hold such calls in its own heap, so each client gets an allowance. The backlog of another caller then does not fail a
 * client that has few calls in flight. Thread-safe.
 */
final class ClientAllowances {
    private static final long MAX_BYTES = 4 << 20;

    private final int maxCalls;

    /** Has no entry for an idle client. */
    private final Map<ClientSession, Long> bytesInFlight = new ConcurrentHashMap<>();

    ClientAllowances(int maxCalls) {
        this.maxCalls = maxCalls;
    }

    /** Counts a call until it is {@linkplain #remove removed}. Returns true if the client's earlier calls leave room for it. */
    boolean add(ClientSession client, int callBytes) {
        return bytesInFlight.merge(client, weight(callBytes), Long::sum) - weight(callBytes) < MAX_BYTES;
    }

    void remove(ClientSession client, int callBytes) {
        bytesInFlight.merge(client, -weight(callBytes), (total, delta) -> total + delta == 0 ? null : total + delta);
    }

    private long weight(int callBytes) {
        return Math.max(callBytes, MAX_BYTES / maxCalls);
    }
}
