package io.whorl.benchmarks.peers.ycsb;

import io.whorl.benchmarks.process.CommandLoop;
import io.whorl.benchmarks.ycsb.RecordStore;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Cassandra 5, started from the jars of {@code cassandra-all}. A node has none of the suite's libraries on its class path,
 * because Cassandra needs other versions of some. The nodes differ by their ports, and open no port for JMX.
 */
final class CassandraDeployment implements StoreDeployment {
    /** The packages that Cassandra accesses reflectively, apart from those that are open in every JVM of the suite. */
    private static final List<String> OPENED_PACKAGES = List.of(
            "java.base/java.lang.module",
            "java.base/java.lang.ref",
            "java.base/java.lang.reflect",
            "java.base/jdk.internal.loader",
            "java.base/jdk.internal.math",
            "java.base/jdk.internal.module",
            "java.base/jdk.internal.ref",
            "java.base/jdk.internal.reflect",
            "java.base/jdk.internal.util",
            "java.base/jdk.internal.util.jar",
            "java.management.rmi/com.sun.jmx.remote.internal.rmi",
            "java.rmi/sun.rmi.registry",
            "java.rmi/sun.rmi.server");

    /** The distance between the tokens of two nodes: a third of the ring. */
    private static final long TOKEN_DISTANCE = Long.MAX_VALUE / YcsbPorts.NODES * 2;

    /** Without this file, Cassandra would log at the level DEBUG. */
    private static final String LOGGING = """
            <configuration>
              <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%date %level %logger{0}: %msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="console"/></root>
            </configuration>
            """;

    @Override
    public void startNode(int index, YcsbPorts ports, Path directory) throws IOException, ReflectiveOperationException {
        Files.createDirectories(directory);
        Path settings = Files.writeString(directory.resolve("cassandra.yaml"), settings(index, ports));
        Path logging = Files.writeString(directory.resolve("logback.xml"), LOGGING);
        System.setProperty("cassandra.config", settings.toUri().toString());
        System.setProperty("logback.configurationFile", logging.toString());
        System.setProperty("cassandra.storagedir", directory.toString());
        // In the background, Cassandra would close the standard streams.
        System.setProperty("cassandra-foreground", "true");
        System.setProperty("cassandra.skip_wait_for_gossip_to_settle", "0");
        Class.forName("org.apache.cassandra.service.CassandraDaemon")
                .getMethod("main", String[].class)
                .invoke(null, (Object) new String[0]);
    }

    private static String settings(int index, YcsbPorts ports) {
        long timeoutSeconds = REQUEST_TIMEOUT.toSeconds();
        return String.join(
                "\n",
                "cluster_name: benchmark-" + ports.forNodes().get(0),
                "listen_address: " + YcsbPorts.HOST,
                "storage_port: " + ports.forNodes().get(index),
                "rpc_address: " + YcsbPorts.HOST,
                "native_transport_port: " + ports.forClients().get(index),
                "seed_provider:",
                "  - class_name: org.apache.cassandra.locator.SimpleSeedProvider",
                "    parameters:",
                "      - seeds: '" + String.join(",", YcsbPorts.addresses(ports.forNodes())) + "'",
                "endpoint_snitch: SimpleSnitch",
                "partitioner: org.apache.cassandra.dht.Murmur3Partitioner",
                "num_tokens: 1",
                "initial_token: '" + (index - 1) * TOKEN_DISTANCE + "'",
                "commitlog_sync: periodic",
                "commitlog_sync_period: 10s",
                "read_request_timeout: " + timeoutSeconds + "s",
                "write_request_timeout: " + timeoutSeconds + "s",
                "native_transport_timeout: " + timeoutSeconds + "s",
                "storage_compatibility_mode: NONE",
                "sstable: {selected_format: bti}",
                "memtable_allocation_type: offheap_objects",
                "memtable: {configurations: {default: {class_name: TrieMemtable}}}",
                "");
    }

    @Override
    public Function<String, RecordStore> connect(YcsbPorts ports) throws InterruptedException {
        return CassandraRecordStore.connect(ports);
    }

    @Override
    public List<String> nodeFlags(YcsbOptions options) throws IOException {
        List<String> flags = new ArrayList<>();
        OPENED_PACKAGES.forEach(opened -> flags.add("--add-opens=" + opened + "=ALL-UNNAMED"));
        flags.add("-Dio.netty.tryReflectionSetAccessible=true");
        for (String jar : jars(options).split(File.pathSeparator)) {
            // Cassandra measures objects on the heap with this agent.
            if (Path.of(jar).getFileName().toString().startsWith("jamm-")) {
                flags.add("-javaagent:" + jar);
            }
        }
        return flags;
    }

    @Override
    public String nodeClassPath(YcsbOptions options) throws IOException {
        return String.join(
                File.pathSeparator, jars(options), location(YcsbNodeMain.class), location(CommandLoop.class));
    }

    /** The driver has a relocated copy of Netty, so the suite's libraries can come first. */
    @Override
    public String clientClassPath(YcsbOptions options) throws IOException {
        return System.getProperty("java.class.path") + File.pathSeparator + jars(options);
    }

    private static String jars(YcsbOptions options) throws IOException {
        return Files.readString(options.cassandraClassPath()).strip();
    }

    private static String location(Class<?> type) throws IOException {
        try {
            return Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException e) {
            throw new IOException("cannot locate " + type, e);
        }
    }
}
