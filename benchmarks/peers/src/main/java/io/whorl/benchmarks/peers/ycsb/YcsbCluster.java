package io.whorl.benchmarks.peers.ycsb;

import io.whorl.benchmarks.process.ChildJvm;
import io.whorl.benchmarks.process.ResourceUsage;
import io.whorl.benchmarks.sidebyside.EngineFiles;
import io.whorl.benchmarks.sidebyside.JvmFlags;
import io.whorl.benchmarks.ycsb.YcsbTurn;
import io.whorl.benchmarks.ycsb.YcsbWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The three node processes and the client process of one store. */
final class YcsbCluster implements AutoCloseable {
    private static final long IDLE_CHECK_MILLIS = 250;

    /** The CPU time in one check below which the four processes count as idle: about an eighth of a core. */
    private static final long MAX_IDLE_CPU_MILLIS = 30;

    private static final int MAX_IDLE_CHECKS = 120;

    private final YcsbStore store;
    private final YcsbOptions options;
    private final Path directory;
    private final List<ChildJvm> nodes = new ArrayList<>();
    private ChildJvm client;

    YcsbCluster(YcsbStore store, YcsbOptions options) {
        this.store = store;
        this.options = options;
        this.directory = options.output().resolve(store.toString());
    }

    YcsbStore store() {
        return store;
    }

    /** Starts the nodes, and then the client with the given main class. */
    void start(Class<?> clientMain) throws IOException {
        EngineFiles.delete(directory);
        StoreDeployment deployment = store.deployment();
        String ports = YcsbPorts.find().toString();
        for (int i = 0; i < YcsbPorts.NODES; i++) {
            String name = "node-" + i;
            List<String> flags = flags(name, options.heap());
            flags.addAll(deployment.nodeFlags(options));
            List<String> arguments = List.of(
                    store.toString(),
                    String.valueOf(i),
                    ports,
                    directory.resolve(name).toString());
            nodes.add(new ChildJvm(flags, deployment.nodeClassPath(options), YcsbNodeMain.class, arguments, log(name)));
        }
        nodes.forEach(node -> node.send("start"));
        for (ChildJvm node : nodes) {
            node.receive();
        }
        List<String> arguments =
                List.of(store.toString(), ports, String.valueOf(options.records()), String.valueOf(options.threads()));
        client = new ChildJvm(
                flags("client", options.clientHeap()),
                deployment.clientClassPath(options),
                clientMain,
                arguments,
                log("client"));
    }

    private List<String> flags(String process, String heap) throws IOException {
        List<String> flags = JvmFlags.common(heap);
        // Libraries look up host names. With a hosts file, the JVM asks no name server.
        Path hosts = Files.createDirectories(directory).resolve(process + ".hosts");
        flags.add("-Djdk.net.hosts.file=" + Files.writeString(hosts, YcsbPorts.HOST + " localhost\n"));
        return flags;
    }

    private Path log(String process) {
        return options.output().resolve(store + "-" + process + ".log");
    }

    /** Loads the tables of the selected workloads. */
    void load() throws IOException {
        Set<String> tables = new HashSet<>();
        for (YcsbWorkload workload : options.workloads()) {
            if (tables.add(workload.table())) {
                long failures =
                        YcsbTurn.parse(client.execute("load " + workload)).failures();
                if (failures > 0) {
                    throw new IOException(store + " failed to store " + failures + " records; see " + log("client"));
                }
            }
        }
    }

    /** Runs a workload for one turn. */
    YcsbTurn run(YcsbWorkload workload) throws IOException {
        return YcsbTurn.parse(client.execute("run " + workload + " " + options.seconds()));
    }

    /** Waits, for at most 30 s, until the store has finished its background work: compilation, flushes and compactions. */
    void awaitIdle() throws IOException, InterruptedException {
        for (int check = 0; check < MAX_IDLE_CHECKS; check++) {
            long before = cpuMillis();
            Thread.sleep(IDLE_CHECK_MILLIS);
            if (cpuMillis() - before <= MAX_IDLE_CPU_MILLIS) {
                return;
            }
        }
    }

    private long cpuMillis() {
        return processes().stream().mapToLong(ChildJvm::cpuMillis).sum();
    }

    ChildJvm client() {
        return client;
    }

    /** Returns the nodes and the client. */
    List<ChildJvm> processes() {
        return Stream.concat(nodes.stream(), Stream.of(client)).toList();
    }

    ResourceUsage usage() throws IOException {
        return nodeUsage().plus(clientUsage());
    }

    ResourceUsage nodeUsage() throws IOException {
        ResourceUsage usage = ResourceUsage.NONE;
        for (ChildJvm node : nodes) {
            usage = usage.plus(node.usage());
        }
        return usage;
    }

    ResourceUsage clientUsage() throws IOException {
        return client.usage();
    }

    /** Kills the processes and deletes their files. */
    @Override
    public void close() throws IOException {
        if (client != null) {
            client.kill();
        }
        nodes.forEach(ChildJvm::kill);
        EngineFiles.delete(directory);
    }
}
