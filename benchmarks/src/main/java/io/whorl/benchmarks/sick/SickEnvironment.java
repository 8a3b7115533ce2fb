package io.whorl.benchmarks.sick;

import io.whorl.core.config.Config;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.Transport;
import io.whorl.internal.host.NodeEnvironment;
import io.whorl.internal.host.NodeResources;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

/** The production environment, whose disk can hang and whose network can be slow. It also counts the messages sent. */
final class SickEnvironment implements NodeEnvironment {
    private static final long SLOW_MILLIS = 300;
    private static final long POLL_MILLIS = 5;
    private static final Set<String> DISK_CALLS =
            Set.of("get", "read", "getPrefix", "scan", "scanOnce", "scanDescending", "apply", "sync");
    private static final Set<String> DELIVERIES = Set.of("onReceived", "onCall");

    private final NodeEnvironment production = NodeEnvironment.production();
    private final LongAdder messages = new LongAdder();
    private final ScheduledExecutorService slowLink = Executors.newSingleThreadScheduledExecutor();
    private volatile ProcessFault fault = ProcessFault.HEALTHY;

    void setFault(ProcessFault newFault) {
        fault = newFault;
    }

    long messages() {
        return messages.sum();
    }

    @Override
    public NodeResources open(Config config, Function<String, ThreadFactory> threads, Consumer<Throwable> failures) {
        NodeResources resources = production.open(config, threads, failures);
        return new NodeResources(
                resources.lanes(), resources.transport().map(this::wrapTransport), wrapStorage(resources.storage()));
    }

    @Override
    public Config tune(Config config) {
        return production.tune(config);
    }

    private StorageEngine wrapStorage(StorageEngine storage) {
        return proxy(StorageEngine.class, (self, method, arguments) -> {
            while (fault == ProcessFault.HANGING_DISK && DISK_CALLS.contains(method.getName())) {
                Thread.sleep(POLL_MILLIS);
            }
            return invoke(storage, method, arguments);
        });
    }

    private Transport wrapTransport(Transport transport) {
        return proxy(Transport.class, (self, method, arguments) -> {
            if (method.getName().equals("send")) {
                messages.increment();
            } else if (method.getName().equals("start")) {
                arguments[0] = wrapSink((Transport.Sink) arguments[0]);
            }
            return invoke(transport, method, arguments);
        });
    }

    private Transport.Sink wrapSink(Transport.Sink sink) {
        return proxy(Transport.Sink.class, (self, method, arguments) -> {
            if (fault != ProcessFault.SLOW || !DELIVERIES.contains(method.getName())) {
                return invoke(sink, method, arguments);
            }
            // The transport may reuse its list of messages.
            Object[] copies = Arrays.stream(arguments)
                    .map(argument -> argument instanceof List<?> list ? List.copyOf(list) : argument)
                    .toArray();
            slowLink.schedule(() -> method.invoke(sink, copies), SLOW_MILLIS, TimeUnit.MILLISECONDS);
            return null;
        });
    }

    private static <T> T proxy(Class<T> port, InvocationHandler handler) {
        return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, handler));
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
