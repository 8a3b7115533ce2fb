package io.whorl.testkit.simulation.product;

import io.whorl.api.NodeEvent;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.ClientMessage;
import io.whorl.core.node.Node;
import io.whorl.core.node.runtime.NodeListener;
import io.whorl.core.node.runtime.Ports;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.RandomSource;
import io.whorl.core.spi.Transport;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import io.whorl.internal.host.NodeEnvironment;
import io.whorl.internal.host.NodeResources;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.internal.platform.Platform;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.NodeLauncher;
import io.whorl.testkit.simulation.world.SimulatedLaneGroup;
import io.whorl.testkit.simulation.world.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Starts the nodes of one host as an application would: with handles, client calls and threads. */
final class EmbeddedNodeLauncher implements NodeLauncher {
    private static final long MEMORY_BYTES = 64 << 20;

    private final World world;
    private final UnaryOperator<Config> change;
    private final List<Runnable> startListeners = new ArrayList<>();
    private EmbeddedNode node;
    private SimulatedPlatform platform;

    /** @param change changes the options of each node */
    EmbeddedNodeLauncher(World world, UnaryOperator<Config> change) {
        this.world = world;
        this.change = change;
    }

    /** Returns the node that was started last. */
    EmbeddedNode node() {
        return node;
    }

    /** Returns the platform of the node that was started last. */
    SimulatedPlatform platform() {
        return platform;
    }

    void onEveryStart(Runnable listener) {
        startListeners.add(listener);
    }

    @Override
    public void start(
            SimulatedProcess process, Config options, Ports ports, NodeListener listener, Consumer<Node> onCreated) {
        Config config = change.apply(options.with(HostOptions.MEMORY, new NodeMemory(MEMORY_BYTES, 1))
                .with(HostOptions.LANES, ports.lanes().size())
                .with(HostOptions.LISTEN, options.get(NodeOptions.ADVERTISE)));
        SimulatedPlatform started = world.platformOf(process);
        node = EmbeddedNode.create(
                config, new SimulatedNodeEnvironment(config, started, ports, listener, () -> node.isClosed()));
        platform = started;
        onCreated.accept(node.protocol());
        node.protocol().start();
        startListeners.forEach(Runnable::run);
    }

    private record SimulatedNodeEnvironment(
            Config options, Platform platform, Ports ports, NodeListener host, BooleanSupplier isClosed)
            implements NodeEnvironment {
        @Override
        public NodeResources open(
                Config config, Function<String, ThreadFactory> threads, Consumer<Throwable> failures) {
            return new NodeResources(SimulatedLaneGroup.of(ports), ports.transport(), ports.storage());
        }

        /** Restores the limits that the host derives from its own options. */
        @Override
        public Config tune(Config config) {
            return config.with(NodeOptions.KEY_INDEXES, options.get(NodeOptions.KEY_INDEXES))
                    .with(NodeOptions.HINTS, options.get(NodeOptions.HINTS));
        }

        @Override
        public boolean isPersistent(Config config) {
            return config.get(NodeOptions.PERSISTENT);
        }

        @Override
        public RandomSource random() {
            return ports.random();
        }

        @Override
        public NodeListener listener(NodeListener own) {
            return new SharedListener(own, host, isClosed);
        }
    }

    /** Notifies the embedded node and its host. When the node has to stop, the host ends the whole process instead. */
    private record SharedListener(NodeListener node, NodeListener host, BooleanSupplier isClosed)
            implements NodeListener {
        @Override
        public void onReady(ClusterState state) {
            host.onReady(state);
            node.onReady(state);
        }

        @Override
        public void onEvent(NodeEvent event) {
            host.onEvent(event);
            node.onEvent(event);
        }

        @Override
        public Optional<String> clientRejection(Optional<List<String>> names) {
            return node.clientRejection(names);
        }

        @Override
        public void onClientCall(Transport.ClientSession client, ClientMessage.Call call) {
            node.onClientCall(client, call);
        }

        @Override
        public void onLeaving(Runnable onDrained) {
            host.onLeaving(() -> {});
            node.onLeaving(onDrained);
        }

        @Override
        public void onLeftCluster(String reason) {
            // A node that leaves within close() completes that call first.
            (isClosed.getAsBoolean() ? node : host).onLeftCluster(reason);
        }

        @Override
        public void onStartFailed(String reason) {
            host.onStartFailed(reason);
        }

        @Override
        public void onFatalError(String reason, Throwable cause) {
            host.onFatalError(reason, cause);
        }
    }
}
