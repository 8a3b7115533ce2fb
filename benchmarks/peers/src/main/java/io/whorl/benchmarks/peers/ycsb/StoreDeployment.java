package io.whorl.benchmarks.peers.ycsb;

import io.whorl.benchmarks.ycsb.RecordStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** How the nodes and the client of one store are started. */
interface StoreDeployment {
    Duration START_TIMEOUT = Duration.ofMinutes(5);

    /** Long, like Hazelcast's default, so that a busy machine slows all stores down without failing requests. */
    Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    /** The system property with the milliseconds after which Cassandra's driver repeats a request on another node. */
    String SPECULATION_PROPERTY = "speculationMillis";

    /** Starts a node in this JVM, and returns when it serves requests. The node runs until the JVM exits. */
    void startNode(int index, YcsbPorts ports, Path directory) throws Exception;

    /** Connects a client until the JVM exits, and returns a function that opens a table by its name. */
    Function<String, RecordStore> connect(YcsbPorts ports) throws InterruptedException;

    /** Returns the JVM flags that a node needs in addition to the common ones. */
    default List<String> nodeFlags(YcsbOptions options) throws IOException {
        return List.of();
    }

    default String nodeClassPath(YcsbOptions options) throws IOException {
        return System.getProperty("java.class.path");
    }

    default String clientClassPath(YcsbOptions options) throws IOException {
        return System.getProperty("java.class.path");
    }
}
