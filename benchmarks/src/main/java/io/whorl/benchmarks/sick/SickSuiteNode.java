package io.whorl.benchmarks.sick;

import io.whorl.Whorl;
import io.whorl.benchmarks.process.CommandLoop;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Address;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import io.whorl.internal.node.EmbeddedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * A node of a {@link SickCluster} with the default options, and the main class of its process. Arguments: the node's port,
 * its directory, and the contact points.
 */
final class SickSuiteNode implements CommandLoop.CommandHandler {
    private final SickEnvironment environment = new SickEnvironment();
    private final Whorl node;

    SickSuiteNode(String... arguments) {
        Config config = Config.DEFAULTS
                .with(HostOptions.LISTEN, new Address("127.0.0.1", Integer.parseInt(arguments[0])))
                .with(HostOptions.DATA_DIRECTORY, Path.of(arguments[1]))
                .with(HostOptions.MEMORY, new NodeMemory(128L << 20, 1))
                .with(HostOptions.START_TIMEOUT, Duration.ofMinutes(5))
                .with(
                        NodeOptions.CONTACT_POINTS,
                        Arrays.stream(arguments).skip(2).map(Address::parse).toList())
                .with(NodeOptions.FOUNDING_NODES, SickCluster.NODES);
        node = EmbeddedNode.open(config, environment);
    }

    public static void main(String[] arguments) {
        CommandLoop.run(new SickSuiteNode(arguments));
    }

    Whorl whorl() {
        return node;
    }

    @Override
    public Object execute(List<String> command) {
        switch (command.get(0)) {
            case "await-ready" -> node.ready().toCompletableFuture().join();
            case "fault" -> environment.setFault(ProcessFault.valueOf(command.get(1)));
            case "close" -> node.close();
            case "messages" -> {
                return environment.messages();
            }
            case "hedges" -> {
                return node.metrics().value("counter.hedges").orElseThrow();
            }
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
        return node.address();
    }
}
