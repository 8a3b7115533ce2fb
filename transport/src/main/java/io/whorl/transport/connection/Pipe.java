package io.whorl.transport.connection;

import io.whorl.transport.codec.OutgoingEnvelope;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The byte channel beneath one {@link Connection}: a socket, or memory. A pipe calls its connection only on the
 * connection's thread. Its last call is {@link Connection#onClosed}, which it makes exactly once.
 */
public interface Pipe {
    /** Sends a handshake message. Must be called on the connection's thread. */
    void sendHandshake(byte[] message);

    /** Sends an envelope, and releases its in-flight bytes once they are written. May be called on any thread. */
    void send(OutgoingEnvelope envelope, InFlightBytes inFlight);

    /**
     * Sends a signal of {@link ConnectionRotation}. Must be called on the connection's thread. A pipe without
     * certificates sends nothing.
     */
    default void sendSignal(byte signal) {}

    /**
     * Pauses or resumes reading. Bytes that have already been read may still be delivered. May be called on any thread.
     */
    void setReading(boolean enabled);

    /**
     * Called on the connection's thread when the handshake has completed. Frames may then be as large as the format
     * permits.
     */
    void onHandshakeComplete();

    /** Closes the pipe after the data that has already been sent. May be called on any thread, and repeatedly. */
    void close();

    /** Runs a task on the connection's thread. May be called on any thread. */
    void execute(Runnable task);

    /** Runs a task on the connection's thread after a delay, unless the transport is closed by then. */
    void schedule(Duration delay, Runnable task);

    /** Returns the names in the peer's certificate; empty without TLS. */
    default Optional<List<String>> certificateNames() {
        return Optional.empty();
    }

    /** Returns the peer's address, for logs. */
    String remoteAddress();
}
