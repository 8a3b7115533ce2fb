package io.whorl.internal.host;

import io.whorl.internal.platform.Platform;
import io.whorl.transport.netty.NettyTransport;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates a node's threads. They are named after the node and their purpose, and are daemons, so that they do not keep
 * the JVM alive.
 *
 * <p>Only callbacks run on the virtual threads of a configured factory. Event loops, lanes and syncs block in native code,
 * where a virtual thread keeps its carrier. With few processors, no other virtual thread of the JVM would run.
 */
public final class NodeThreads {
    /** The purpose of a transport's threads. */
    public static final String NETWORK = "network";

    /** The purpose of the threads that run the application's callbacks. */
    public static final String CALLBACK = "callback";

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
        ThreadFactory standard = purpose.equals(NETWORK) ? NettyTransport::newLoopThread : platform::newThread;
        ThreadFactory factory = configured.orElse(standard);
        AtomicInteger counter = new AtomicInteger();
        return task -> {
            Thread thread = factory.newThread(task);
            if (thread == null) {
                throw new IllegalStateException("the given threadFactory returned null; it must return a thread");
            }
            if (configured.isPresent() && !purpose.equals(CALLBACK) && isVirtual(thread)) {
                thread = standard.newThread(task);
            }
            thread.setName("whorl-" + node + "-" + purpose + "-" + counter.incrementAndGet());
            if (!thread.isDaemon() && thread.getState() == Thread.State.NEW) {
                thread.setDaemon(true);
            }
            return thread;
        };
    }

    private static boolean isVirtual(Thread thread) {
        try {
            return (boolean) Thread.class.getMethod("isVirtual").invoke(thread);
        } catch (ReflectiveOperationException e) {
            return false; // This JDK has no virtual threads.
        }
    }
}
