package io.whorl.transport.inprocess;

import io.whorl.core.ring.Address;
import io.whorl.core.spi.Transport.Sink;
import io.whorl.transport.TransportOptions;
import io.whorl.transport.codec.GeneratedCodec;
import io.whorl.transport.connection.Carrier;
import io.whorl.transport.connection.Connection;
import io.whorl.transport.connection.ConnectionRegistry;
import io.whorl.transport.connection.Dialer;
import io.whorl.transport.connection.JoinableThreadFactory;
import io.whorl.transport.connection.Pipe;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * An endpoint in an {@link InProcessNetwork}. Its single thread is both the registry thread and the thread of all its
 * connections.
 */
final class MemoryCarrier implements Carrier {
    private final InProcessNetwork network;
    private final ConnectionRegistry registry;
    private final JoinableThreadFactory threads;
    private final ThreadPoolExecutor executor;
    private final Address address;

    MemoryCarrier(InProcessNetwork network, Address requested, TransportOptions options) {
        this.network = network;
        this.registry = new ConnectionRegistry(this, options);
        this.address = network.attach(requested, this);
        this.threads = JoinableThreadFactory.named("whorl-memory-" + address);
        this.executor = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        // Tasks submitted after close are dropped.
        this.executor.setRejectedExecutionHandler((task, from) -> {});
        execute(GeneratedCodec::load);
    }

    ConnectionRegistry registry() {
        return registry;
    }

    void start(Sink sink) {
        registry.start(sink);
    }

    boolean isListening() {
        return registry.isStarted();
    }

    Connection connection(Pipe pipe, Dialer dialer) {
        return new Connection(pipe, registry, dialer);
    }

    /** Closes all connections, without waiting for the thread. */
    void unplug() {
        registry.close();
        network.detach(address, this);
    }

    void close() {
        unplug();
        // Avoid shutdownNow, which would interrupt whatever the node is doing.
        executor.getQueue().clear();
        executor.shutdown();
        if (!threads.ownsCurrentThread()) {
            threads.join();
        }
    }

    void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public Address address() {
        return address;
    }

    @Override
    public void dial(Address to, Dialer dialer) {
        network.connect(this, to, dialer);
    }

    @Override
    public void runOnRegistryThread(Runnable task) {
        if (threads.ownsCurrentThread()) {
            task.run();
        } else {
            execute(task);
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        network.schedule(() -> execute(task), delay.toNanos());
    }
}
