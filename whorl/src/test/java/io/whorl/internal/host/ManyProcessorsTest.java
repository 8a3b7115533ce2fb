package io.whorl.internal.host;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.Address;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.support.ReservedPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three nodes with the threads of a machine with 16 processors, whatever this machine has. */
@Tag("slow")
class ManyProcessorsTest {
    private static final int CALLERS = 24;
    private static final int KEYS_PER_CALLER = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final ReservedPorts ports = new ReservedPorts(3);
    private final List<Whorl> nodes = new ArrayList<>();
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void start_cluster() {
        nodes.add(open(0, List.of()));
        nodes.add(open(1, List.of(address(0))));
        nodes.add(open(2, List.of(address(0))));
        nodes.forEach(node -> node.ready().toCompletableFuture().join());
    }

    @AfterEach
    void close_cluster() {
        nodes.forEach(Whorl::close);
        ports.close();
    }

    private Address address(int index) {
        return Address.parse(ports.address(index));
    }

    private Whorl open(int index, List<Address> contactPoints) {
        Config config = Config.DEFAULTS
                .with(NodeOptions.CLUSTER_NAME, "shop")
                .with(NodeOptions.PARTITIONS, 16)
                .with(NodeOptions.FOUNDING_NODES, 3)
                .with(NodeOptions.CONTACT_POINTS, contactPoints)
                .with(HostOptions.LISTEN, address(index))
                .with(HostOptions.DATA_DIRECTORY, directory.resolve("node-" + index))
                .with(HostOptions.REQUEST_TIMEOUT, TIMEOUT)
                .with(HostOptions.LANES, 8)
                .with(HostOptions.THREAD_FACTORY, this::newThread)
                .with(HostOptions.MEMORY, new NodeMemory(64 << 20, 1));
        return EmbeddedNode.open(config, new ProductionEnvironment(16));
    }

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task);
        threads.add(thread);
        return thread;
    }

    private static Bucket<Long, Long> numbers(Whorl node) {
        return node.bucket("numbers", Codec.int64(), Codec.int64());
    }

    /** Each caller writes its own keys through one handle, and reads each at once through the next handle. */
    private static void writeAndRead(List<Bucket<Long, Long>> handles, long value) throws Exception {
        List<Callable<Void>> callers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            Bucket<Long, Long> writer = handles.get(i % handles.size());
            Bucket<Long, Long> reader = handles.get((i + 1) % handles.size());
            long first = (long) i * KEYS_PER_CALLER;
            callers.add(() -> {
                for (long key = first; key < first + KEYS_PER_CALLER; key++) {
                    writer.put(key, key + value);
                    assertThat(reader.get(key)).contains(key + value);
                }
                return null;
            });
        }
        ExecutorService pool = Executors.newFixedThreadPool(CALLERS);
        try {
            for (Future<Void> caller : pool.invokeAll(callers)) {
                caller.get();
            }
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void concurrent_callers_and_clients_read_their_writes_and_closing_ends_every_thread() throws Exception {
        try (WhorlClient client = Whorl.builder()
                .clusterName("shop")
                .contactPoints(nodes.get(0).address())
                .requestTimeout(TIMEOUT)
                .connect()) {
            List<Bucket<Long, Long>> handles = new ArrayList<>();
            nodes.forEach(node -> handles.add(numbers(node)));
            handles.add(client.bucket("numbers", Codec.int64(), Codec.int64()));
            writeAndRead(handles, 1);
            writeAndRead(handles, 2);
        }
        assertThat(threads).anyMatch(thread -> thread.getName().endsWith("-network-3"));

        nodes.forEach(Whorl::close);
        await().untilAsserted(() -> assertThat(threads).noneMatch(Thread::isAlive));
    }

    @Test
    void a_node_restarts_while_the_others_take_writes() throws Exception {
        List<Bucket<Long, Long>> survivors = List.of(numbers(nodes.get(0)), numbers(nodes.get(1)));
        nodes.get(2).close();
        writeAndRead(survivors, 1);

        nodes.set(2, open(2, List.of(address(0))));
        writeAndRead(survivors, 2);
        nodes.get(2).ready().toCompletableFuture().join();
        writeAndRead(nodes.stream().map(ManyProcessorsTest::numbers).toList(), 3);
    }
}
