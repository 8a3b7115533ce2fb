package io.whorl.internal.host;

import io.whorl.internal.platform.Platform;
import io.whorl.transport.netty.NettyTransport;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates a node's threads. They are named after the node and their purpose, and are daemons, so that they do not keep
 * the JVM alive.
 */
public final class NodeThreads {
    /** The purpose of a transport's threads. */
    public static final String NETWORK = "network";

    private final Platform platform;
    private final String node;
    private final Optional<ThreadFactory> configured;

    public NodeThreads(Platform platform, String node, Optional<ThreadFactory> configured) {
        this.platform = platform;
        this.node = node;
        this.configured = configured;
    }

    /** Returns a factory of threads named {@code whorl-NODE-PURPOSE-1}, {@code -2}, and so on. */
    public ThreadFactory named(String purpose) {
        ThreadFactory factory =
                configured.orElse(purpose.equals(NETWORK) ? NettyTransport::newLoopThread : platform::newThread);
        AtomicInteger counter = new AtomicInteger();
        return task -> {
            Thread thread = factory.newThread(task);
            if (thread == null) {
                throw new IllegalStateException("the given threadFactory returned null; it must return a thread");
            }
            thread.setName("whorl-" + node + "-" + purpose + "-" + counter.incrementAndGet());
            if (!thread.isDaemon() && thread.getState() == Thread.State.NEW) {
                thread.setDaemon(true);
            }
            return thread;
        };
    }
}
