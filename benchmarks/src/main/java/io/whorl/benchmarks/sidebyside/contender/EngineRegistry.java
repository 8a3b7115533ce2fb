package io.whorl.benchmarks.sidebyside.contender;

import io.whorl.api.Durability;
import io.whorl.benchmarks.sidebyside.engine.EngineKind;
import io.whorl.benchmarks.sidebyside.floor.FloorEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/** The registry of all engine kinds that can be measured. */
public final class EngineRegistry {
    private static final String ALL_CELLS = ".*";
    private static final String BLOCKING_CELLS = ".*x\\d+";
    private static final String LOCAL_READ_CELLS = "get100x\\d+";

    private static final List<EngineKind> BUILT_IN = List.of(
            EngineKind.of(
                    "whorl",
                    "nodes on RocksDB and TCP, N=3, R=W=2, siblings, ASYNC",
                    ALL_CELLS,
                    (directory, shape) -> WhorlEngine.cluster(directory, shape, Durability.ASYNC, 2, 1)),
            EngineKind.of(
                    "whorl-50buckets",
                    "whorl, with the keys spread over 50 buckets",
                    "(put|get)100x16",
                    (directory, shape) -> WhorlEngine.cluster(directory, shape, Durability.ASYNC, 2, 50)),
            EngineKind.of(
                    "whorl-tls",
                    "whorl, with TLS between the nodes",
                    EngineKind.PLAIN_CELLS,
                    (directory, shape) -> WhorlEngine.encrypted(directory)),
            EngineKind.of(
                    "whorl-r1",
                    "whorl, reading with R=1 from a replica node",
                    "(get|a|b)[^-]*",
                    (directory, shape) -> WhorlEngine.cluster(directory, shape, Durability.ASYNC, 1, 1)),
            EngineKind.of(
                    "whorl-view",
                    "whorl, reading from a view on each node",
                    LOCAL_READ_CELLS,
                    (directory, shape) -> LocalReadEngine.withViews(directory)),
            EngineKind.of(
                    "whorl-cached",
                    "whorl, reading from a near cache on each node that holds all keys",
                    LOCAL_READ_CELLS,
                    (directory, shape) -> LocalReadEngine.withNearCaches(directory)),
            EngineKind.of(
                    "whorl-fsync",
                    "whorl, FSYNC",
                    "put.*x\\d+",
                    (directory, shape) -> WhorlEngine.cluster(directory, shape, Durability.FSYNC, 2, 1)),
            EngineKind.of(
                    "whorl-register",
                    "three Whorl nodes; a put is a synced compare-and-set on a register's version",
                    "(put|get).*x\\d+",
                    (directory, shape) -> RegisterEngine.open(directory)),
            EngineKind.of(
                    "whorl-single",
                    "one node without a socket, N=1",
                    "(put|get).*x16",
                    (directory, shape) -> WhorlEngine.single(directory)),
            EngineKind.of(
                    "whorl-memory",
                    "whorl, in memory",
                    "(put|get)100x16",
                    (directory, shape) -> WhorlEngine.inMemory()),
            EngineKind.of(
                    "rocks",
                    "bare RocksDB JNI, one copy",
                    BLOCKING_CELLS,
                    (directory, shape) -> new RocksEngine(directory, 1)),
            EngineKind.of(
                    "rocks-sync",
                    "three bare RocksDB JNI engines in parallel, each syncing its log at every put",
                    "put.*x\\d+",
                    (directory, shape) -> new RocksEngine(directory, 3)),
            EngineKind.of(
                    "floor",
                    "a bare quorum: RocksDB and Netty, N=3, R=W=2, no versions, one request at a time per caller",
                    EngineKind.PLAIN_CELLS,
                    (directory, shape) -> new FloorEngine(directory, false)),
            EngineKind.of(
                    "floor-batch",
                    "like floor, but the event loop stores and sends queued requests in batches",
                    EngineKind.PLAIN_CELLS,
                    (directory, shape) -> new FloorEngine(directory, true)),
            EngineKind.of(
                    "map",
                    "ConcurrentHashMap: the cost of the harness",
                    EngineKind.PLAIN_CELLS,
                    (directory, shape) -> new MapEngine()));

    private EngineRegistry() {}

    /** Returns the available kinds: the built-in ones and those that are loaded as services. */
    public static List<EngineKind> available() {
        List<EngineKind> kinds = new ArrayList<>(BUILT_IN);
        ServiceLoader.load(EngineKind.class).forEach(kinds::add);
        return kinds;
    }

    /**
     * Returns the kind with the given name.
     *
     * @throws IllegalArgumentException if there is no such kind, or its library is not on the class path
     */
    public static EngineKind named(String name) {
        return available().stream()
                .filter(kind -> kind.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("engine " + name + " is not available; expected one of "
                        + available().stream().map(EngineKind::name).toList()
                        + "; the other stores require the Maven profile \"benchmark\""));
    }
}
