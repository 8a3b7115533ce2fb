package io.whorl.transport.inprocess;

import io.whorl.core.ring.Address;
import io.whorl.transport.codec.OutgoingEnvelope;
import io.whorl.transport.connection.Connection;
import io.whorl.transport.connection.InFlightBytes;
import io.whorl.transport.connection.Pipe;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;

/** One end of an in-memory connection. Sent data arrives at the other end, on the thread of that end's endpoint. */
final class MemoryPipe implements Pipe {
    private final InProcessNetwork network;
    private final MemoryCarrier local;
    private final MemoryCarrier remote;
    private final MemoryPipe other;
    private final AtomicBoolean closed;
    private Connection connection;
    /** The delayed deliveries. Each timer runs the first one in the queue, which preserves the order. */
    private final Deque<Runnable> delayed = new ArrayDeque<>();

    private long lastDue;
    /** Counts the calls of {@link #flush}, each of which voids the earlier timers. */
    private long flushes;

    /** Creates both ends: this one and {@link #other}. */
    MemoryPipe(InProcessNetwork network, MemoryCarrier local, MemoryCarrier remote) {
        this.network = network;
        this.local = local;
        this.remote = remote;
        this.closed = new AtomicBoolean();
        this.other = new MemoryPipe(this);
    }

    private MemoryPipe(MemoryPipe other) {
        this.network = other.network;
        this.local = other.remote;
        this.remote = other.local;
        this.closed = other.closed;
        this.other = other;
    }

    MemoryPipe other() {
        return other;
    }

    void attach(Connection attached) {
        connection = attached;
    }

    void begin() {
        local.execute(connection::start);
    }

    boolean connects(Address from, Address to) {
        return local.address().equals(from) && remote.address().equals(to);
    }

    boolean hasEndpoint(MemoryCarrier endpoint) {
        return local == endpoint || remote == endpoint;
    }

    @Override
    public void sendHandshake(byte[] message) {
        if (!network.shouldDrop(local.address(), remote.address(), false)) {
            transmit(message.length, () -> other.connection.onHandshake(message));
        }
    }

    @Override
    public void send(OutgoingEnvelope envelope, InFlightBytes inFlight) {
        int size = envelope.size();
        if (network.shouldDrop(local.address(), remote.address(), true)) {
            inFlight.release(size);
            return;
        }
        byte[] bytes = envelope.toBytes();
        transmit(size, () -> {
            inFlight.release(size);
            other.connection.onMessage(bytes, 0, bytes.length);
            other.connection.deliverBatch();
        });
    }

    @Override
    public void setReading(boolean enabled) {
        // Everything arrives on the registry thread, so the connection never has to buffer much.
    }

    @Override
    public void onHandshakeComplete() {
        // An in-memory pipe has no frame size limit.
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            network.removePipe(this, other);
            local.execute(() -> connection.onClosed(null));
            transmit(0, () -> other.connection.onClosed(null));
        }
    }

    @Override
    public void execute(Runnable task) {
        local.execute(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        local.schedule(delay, task);
    }

    @Override
    public String remoteAddress() {
        return remote.address().toString();
    }

    /** Runs the delivery after the link's delay, and after all earlier deliveries. */
    private synchronized void transmit(int bytes, Runnable delivery) {
        long now = System.nanoTime();
        long due = now + network.delayNanos(local.address(), remote.address(), bytes);
        if (!delayed.isEmpty() && due - lastDue < 0) {
            due = lastDue;
        }
        if (delayed.isEmpty() && due == now) {
            remote.execute(delivery);
            return;
        }
        lastDue = due;
        delayed.addLast(delivery);
        long flushesBefore = flushes;
        network.schedule(() -> deliverNext(flushesBefore), due - now);
    }

    private synchronized void deliverNext(long flushesBefore) {
        if (flushesBefore == flushes) {
            remote.execute(delayed.removeFirst());
        }
    }

    /** Delivers at once what this end has delayed. */
    synchronized void flush() {
        flushes++;
        delayed.forEach(remote::execute);
        delayed.clear();
    }
}
