package io.whorl.processes;

import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Runs a cluster with two zones in one process. It runs with the classes of {@link ReleasedVersion#THIRD}, so it uses only
 * that version's API. Arguments: the parent of the data directories, and the nodes' addresses separated by commas.
 *
 * <p>It prints {@code ready} once the cluster has formed. Each line of input is the index of a node to close, and is
 * answered by {@code closed}.
 */
public final class ZonedNodesProcess {
    /** The smallest cluster in which that version can place three of four replicas in one zone without need. */
    static final List<String> ZONES = List.of("berlin", "berlin", "berlin", "paris", "paris");

    private ZonedNodesProcess() {}

    public static void main(String[] arguments) throws IOException {
        List<CompletableFuture<Whorl>> nodes = IntStream.range(0, ZONES.size())
                .mapToObj(node -> builder(Path.of(arguments[0]), arguments[1], node))
                .map(builder -> CompletableFuture.supplyAsync(builder::start, task -> new Thread(task).start()))
                .toList();
        nodes.forEach(CompletableFuture::join);
        System.out.println("ready");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            nodes.get(Integer.parseInt(line)).join().close();
            System.out.println("closed");
        }
        nodes.forEach(node -> node.join().close());
    }

    /** Returns the options of a node, which are the same before and after its upgrade. */
    static WhorlBuilder builder(Path directory, String contactPoints, int node) {
        String[] addresses = contactPoints.split(",");
        String[] address = addresses[node].split(":");
        return Whorl.builder()
                .clusterName("processes")
                .contactPoints(addresses)
                .listen(address[0], Integer.parseInt(address[1]))
                .zone(ZONES.get(node))
                .partitions(16)
                .lanes(1)
                .requestTimeout(Duration.ofMinutes(1))
                .dataDirectory(directory.resolve("node-" + node));
    }
}
