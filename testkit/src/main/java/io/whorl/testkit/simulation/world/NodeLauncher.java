package io.whorl.testkit.simulation.world;

import io.whorl.core.config.Config;
import io.whorl.core.node.Node;
import io.whorl.core.node.runtime.NodeListener;
import io.whorl.core.node.runtime.Ports;
import java.util.function.Consumer;

/** Starts the node of a simulated process. */
public interface NodeLauncher {
    /** Starts only the protocol, without the classes that applications call. */
    NodeLauncher PROTOCOL = (process, options, ports, listener, onCreated) -> {
        Node node = Node.create(options, ports, listener);
        onCreated.accept(node);
        node.start();
    };

    /**
     * Creates and starts a node.
     *
     * @param listener must receive the node's lifecycle events
     * @param onCreated must receive the node before this method returns normally
     */
    void start(SimulatedProcess process, Config options, Ports ports, NodeListener listener, Consumer<Node> onCreated);
}
