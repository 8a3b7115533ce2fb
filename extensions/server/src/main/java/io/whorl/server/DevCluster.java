package io.whorl.server;

import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.StartFailedException;
import io.whorl.internal.settings.OptionValue;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Three nodes in this process, on the loopback interface, with their data in memory. */
final class DevCluster implements AutoCloseable {
    private static final List<String> ZONES = List.of("zone-a", "zone-b", "zone-c");
    private static final int PARTITIONS = 32;

    private final List<Whorl> nodes = new ArrayList<>();

    private DevCluster() {}

    /**
     * Starts the nodes, and returns when they serve.
     *
     * @param port the port of the first node; if empty, the usual port if it is free, or else any
     */
    static DevCluster start(OptionalInt port) {
        DevCluster cluster = new DevCluster();
        try {
            cluster.startNodes(port);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void startNodes(OptionalInt port) {
        try {
            nodes.add(builder(0, port.orElse(NodeConfiguration.DEFAULT_PORT)).startAsync());
        } catch (StartFailedException e) {
            if (port.isPresent()) {
                throw e;
            }
            nodes.add(builder(0, 0).startAsync());
        }
        nodes.add(builder(1, 0).contactPoints(address()).startAsync());
        // The last node completes the bootstrap, and its start has a timeout.
        nodes.add(builder(2, 0).contactPoints(address()).start());
        nodes.forEach(node -> node.ready().toCompletableFuture().join());
    }

    private static WhorlBuilder builder(int index, int port) {
        return Whorl.builder()
                .listen(OptionValue.LOOPBACK, port)
                .zone(ZONES.get(index))
                .foundingNodes(ZONES.size())
                .partitions(PARTITIONS)
                .lanes(1);
    }

    List<Whorl> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the address of the first node. */
    String address() {
        return nodes.get(0).address();
    }

    /** Returns a client, which the caller must close. */
    WhorlClient connect() {
        return Whorl.builder().contactPoints(address()).connect();
    }

    /** Returns a stage that completes when no node runs. One node may stop earlier, for example by leaving. */
    CompletionStage<Void> allStopped() {
        return CompletableFuture.allOf(
                nodes.stream().map(node -> node.stopped().toCompletableFuture()).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        nodes.forEach(Whorl::close);
    }
}
