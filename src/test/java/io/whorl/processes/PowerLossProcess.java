package io.whorl.processes;

import io.whorl.Whorl;
import io.whorl.api.BucketOptions;
import io.whorl.api.Durability;
import io.whorl.api.StartFailedException;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Address;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import io.whorl.internal.node.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A program that runs a whole cluster with an {@code FSYNC} bucket, so that all nodes can lose power at the same
 * instant. Arguments: the parent of the data directories, the size of RocksDB's buffer in bytes, and the port of each
 * node.
 *
 * <p>After the command {@code lie}, syncs report success without syncing.
 */
public final class PowerLossProcess {
    private static final int PARTITIONS = 16;

    private PowerLossProcess() {}

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        List<Address> addresses = Arrays.stream(arguments)
                .skip(2)
                .map(port -> new Address("127.0.0.1", Integer.parseInt(port)))
                .toList();
        AtomicBoolean skipSyncs = new AtomicBoolean();
        List<Whorl> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < addresses.size(); i++) {
                nodes.add(EmbeddedNode.open(
                        config(directory.resolve("node-" + i), Long.parseLong(arguments[1]), addresses, i),
                        new PowerLossEnvironment(directory.resolve("synced-" + i), skipSyncs::get)));
            }
            for (Whorl node : nodes) {
                ((EmbeddedNode) node).awaitReady();
            }
            nodes.get(0)
                    .createBucket(
                            Conversation.BUCKET,
                            BucketOptions.builder().durability(Durability.FSYNC).build());
            new Conversation(nodes, Map.of("lie", () -> skipSyncs.set(true))).run();
        } catch (StartFailedException e) {
            Conversation.send("could not start: " + e.getMessage());
        } finally {
            nodes.forEach(Whorl::close);
        }
    }

    private static Config config(Path directory, long bufferBytes, List<Address> addresses, int node) {
        return Config.DEFAULTS
                .with(NodeOptions.CLUSTER_NAME, "power-loss")
                .with(HostOptions.LISTEN, addresses.get(node))
                .with(NodeOptions.CONTACT_POINTS, addresses)
                .with(NodeOptions.FOUNDING_NODES, addresses.size())
                .with(NodeOptions.PARTITIONS, PARTITIONS)
                .with(HostOptions.DATA_DIRECTORY, directory)
                .with(HostOptions.REQUEST_TIMEOUT, Duration.ofMinutes(1))
                .with(HostOptions.LANES, 1)
                .with(HostOptions.MEMORY, new NodeMemory(4 * bufferBytes, 1));
    }
}
