package io.whorl.benchmarks.peers.ycsb;

import io.whorl.benchmarks.peers.PeerPortFinder;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The loopback ports of a cluster, by the index of the node.
 *
 * @param forClients the ports to which clients connect
 * @param forNodes the ports for the traffic between nodes, in a store that does not use the former for it
 */
record YcsbPorts(List<Integer> forClients, List<Integer> forNodes) {
    static final String HOST = "127.0.0.1";
    static final int NODES = 3;

    /** Returns ports that are currently free. */
    static YcsbPorts find() throws IOException {
        return split(PeerPortFinder.find(2 * NODES));
    }

    /** Parses the result of {@link #toString}. */
    static YcsbPorts parse(String text) {
        return split(Arrays.stream(text.split(",")).map(Integer::valueOf).toList());
    }

    private static YcsbPorts split(List<Integer> ports) {
        return new YcsbPorts(ports.subList(0, NODES), ports.subList(NODES, 2 * NODES));
    }

    /** Returns each port as {@code host:port}. */
    static String[] addresses(List<Integer> ports) {
        return ports.stream().map(port -> HOST + ":" + port).toArray(String[]::new);
    }

    @Override
    public String toString() {
        return Stream.concat(forClients.stream(), forNodes.stream())
                .map(String::valueOf)
                .collect(Collectors.joining(","));
    }
}
