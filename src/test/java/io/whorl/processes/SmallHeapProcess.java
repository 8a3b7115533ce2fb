package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.BucketOperations;
import io.whorl.MemoryBudget;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.AsyncBucket;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.OverloadedException;
import io.whorl.api.Registers;
import io.whorl.api.Sets;
import io.whorl.api.View;
import io.whorl.api.ViewTooLargeException;
import io.whorl.support.Waits;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Asks for much of its heap, or for more, in one of several ways, and prints {@code passed} if the nodes hold and recover. */
final class SmallHeapProcess {
    private static final int KEYS = 10;
    private static final int VALUE_BYTES = 200_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The callbacks that wait for the test, which stands for a slow executor. Null while they run at once. */
    private static List<Runnable> delayed;

    private static final ExecutorService POOL = Executors.newCachedThreadPool();

    private SmallHeapProcess() {}

    /** @param arguments the part to run, a directory, and the contact points of a member or client */
    public static void main(String[] arguments) throws IOException {
        try {
            Path directory = Path.of(arguments[1]);
            switch (arguments[0]) {
                case "callbacks" -> slowCallbacks(directory);
                case "member" -> serveUntilInput(directory, Arrays.copyOfRange(arguments, 2, arguments.length));
                case "client" -> slowCallbacksOfClient(arguments[2]);
                case "views" -> manyViews(directory);
                case "view" -> viewOfDataInMemory();
                case "bulk" -> largeBulkCalls(directory);
                case "loader" -> loaderWithHalfOfTheHeap(directory);
                case "buffer" -> reusedBuffer(directory);
                default -> throw new IllegalArgumentException(arguments[0]);
            }
            System.out.println("passed");
        } finally {
            POOL.shutdown();
        }
    }

    private static WhorlBuilder node(Path directory) {
        return Whorl.builder()
                .dataDirectory(directory)
                .partitions(4)
                .memory(MemoryBudget.of(8 << 20))
                .requestTimeout(TIMEOUT);
    }

    private static synchronized void execute(Runnable callback) {
        if (delayed == null) {
            POOL.execute(callback);
        } else {
            delayed.add(callback);
        }
    }

    private static synchronized int delayedCount() {
        return delayed.size();
    }

    private static synchronized List<Runnable> replaceDelayed(List<Runnable> next) {
        List<Runnable> previous = delayed;
        delayed = next;
        return previous;
    }

    private static void viewOfDataInMemory() {
        try (Whorl node = Whorl.builder().partitions(64).requestTimeout(TIMEOUT).start()) {
            Bucket<Integer, byte[]> files = node.bucket("files", Codec.int32(), Codec.bytes());
            IntStream.range(0, 4_000).forEach(key -> files.put(key, new byte[10_000]));

            assertThat(files.view().asMap()).hasSize(4_000);
        }
    }

    private static void largeBulkCalls(Path directory) {
        byte[] value = new byte[50_000];
        List<Map<Integer, byte[]>> parts = IntStream.range(0, 7)
                .mapToObj(part -> IntStream.range(80 * part, 80 * part + 80)
                        .boxed()
                        .collect(Collectors.toMap(key -> key, key -> value)))
                .toList();
        try (Whorl node = node(directory).listen("127.0.0.1", 0).start();
                WhorlClient client = Whorl.builder()
                        .contactPoints(node.address())
                        .requestTimeout(TIMEOUT)
                        .connect()) {
            for (BucketOperations whorl : List.of(node, client)) {
                AsyncBucket<Integer, byte[]> files =
                        whorl.bucket("files", Codec.int32(), Codec.bytes()).async();
                parts.stream().map(files::putAll).toList().forEach(CompletableFuture::join);
                List<CompletableFuture<Integer>> sizes = parts.stream()
                        .map(part -> files.getAll(part.keySet()).thenApply(Map::size))
                        .toList();

                assertThat(sizes).map(CompletableFuture::join).containsOnly(80);

                Map<Integer, byte[]> third =
                        IntStream.range(0, 800).boxed().collect(Collectors.toMap(key -> key, key -> value));
                files.putAll(third).thenCompose(done -> files.putAll(third)).join();
            }
        }
    }

    private static void loaderWithHalfOfTheHeap(Path directory) {
        List<byte[]> held =
                IntStream.range(0, 6_400).mapToObj(i -> new byte[10_000]).toList();
        try (Whorl node =
                node(directory).callbackExecutor(SmallHeapProcess::execute).start()) {
            AsyncBucket<Integer, byte[]> files =
                    node.bucket("files", Codec.int32(), Codec.bytes()).async();
            loadUntilRejected(files, 200, held::get);
            loadUntilRejected(files, 3_200, held::get);
            loadUntilRejected(files, 5_000, key -> new byte[1]);
        }
        Reference.reachabilityFence(held);
    }

    /** Starts calls while none can end. The rejected call must succeed once the others have ended. */
    private static void loadUntilRejected(AsyncBucket<Integer, byte[]> files, int keys, IntFunction<byte[]> values) {
        Map<Integer, byte[]> batch =
                IntStream.range(0, keys).boxed().collect(Collectors.toMap(key -> key, values::apply));
        List<CompletableFuture<Void>> accepted = new ArrayList<>();
        replaceDelayed(new ArrayList<>());
        CompletableFuture<Void> call = files.putAll(batch);
        while (!call.isDone()) {
            accepted.add(call);
            call = files.putAll(batch);
        }
        assertThatThrownBy(call::join).hasRootCauseInstanceOf(OverloadedException.class);

        replaceDelayed(null).forEach(POOL::execute);
        accepted.forEach(CompletableFuture::join);
        files.putAll(batch).join();
    }

    private static void reusedBuffer(Path directory) {
        ByteBuffer buffer = ByteBuffer.allocate(10_000);
        try (Whorl node = node(directory).start()) {
            Bucket<Integer, byte[]> rows = node.bucket("rows", Codec.int32(), Codec.bytes());
            Sets<Integer, byte[]> sets = node.sets("sets", Codec.int32(), Codec.bytes());

            rows.putAll(new AbstractMap<Integer, byte[]>() {
                @Override
                public Set<Entry<Integer, byte[]>> entrySet() {
                    return generated(
                            1_500, i -> Map.entry(i, buffer.putInt(0, i).array()));
                }
            });
            sets.addAll(0, generated(3, i -> buffer.putInt(0, i).array()));

            assertThat(IntStream.range(0, 1_500))
                    .allMatch(i -> ByteBuffer.wrap(rows.get(i).orElseThrow()).getInt() == i);
            assertThat(IntStream.range(0, 3))
                    .allMatch(i -> sets.contains(0, buffer.putInt(0, i).array()));
        }
    }

    /** Returns a set that makes each element when its iterator gets there. */
    private static <E> Set<E> generated(int size, IntFunction<E> element) {
        return new AbstractSet<>() {
            @Override
            public Iterator<E> iterator() {
                return IntStream.range(0, size).mapToObj(element).iterator();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    private static void slowCallbacks(Path directory) {
        try (Whorl first = node(directory.resolve("first"))
                        .listen("127.0.0.1", 0)
                        .callbackExecutor(SmallHeapProcess::execute)
                        .start();
                Whorl second = node(directory.resolve("second"))
                        .listen("127.0.0.1", 0)
                        .contactPoints(first.address())
                        .start()) {
            Bucket<Integer, byte[]> files = first.bucket("files", Codec.int32(), Codec.bytes());
            Registers<Integer, byte[]> registers = first.registers("registers", Codec.int32(), Codec.bytes());
            awaitTwoReplicas(files);
            second.awaitNextMayStop(TIMEOUT);
            for (int key = 0; key < KEYS; key++) {
                files.put(key, new byte[VALUE_BYTES]);
                registers.putIfAbsent(key, new byte[VALUE_BYTES]);
            }
            flood("get", 700, i -> files.async().get(i % KEYS));
            flood("get of a register", 700, i -> registers.async().get(i % KEYS));
            flood("scan", 100, i -> files.async().scan().page());
            flood("getAll", 400, i -> files.async().getAll(List.of(0, 1)));
            flood("putAll", 700, i -> files.async().putAll(Map.of(KEYS + i, new byte[VALUE_BYTES])));
            flood("small get", 40_000, i -> files.async().get(-1));
        }
    }

    private static void serveUntilInput(Path directory, String... contactPoints) throws IOException {
        try (Whorl node = node(directory)
                .listen("127.0.0.1", 0)
                .contactPoints(contactPoints)
                .start()) {
            if (contactPoints.length > 0) {
                node.awaitNextMayStop(TIMEOUT);
            }
            System.out.println(node.address());
            System.in.read();
        }
    }

    /** Asks each of two members for more than a whole heap. */
    private static void slowCallbacksOfClient(String contactPoint) {
        try (WhorlClient client = Whorl.builder()
                .contactPoints(contactPoint)
                .requestTimeout(TIMEOUT)
                .callbackExecutor(SmallHeapProcess::execute)
                .connect()) {
            Bucket<Integer, byte[]> files = client.bucket("files", Codec.int32(), Codec.bytes());
            awaitTwoReplicas(files);
            IntStream.range(0, KEYS).forEach(key -> files.put(key, new byte[VALUE_BYTES]));
            flood("get of a client", 1_400, i -> files.async().get(i % KEYS));
        }
    }

    private static void awaitTwoReplicas(Bucket<Integer, byte[]> files) {
        Waits.await("two replicas")
                .until(() -> IntStream.range(0, KEYS)
                        .allMatch(key -> files.holders(key).size() == 2));
    }

    private static void flood(String name, int calls, IntFunction<CompletableFuture<?>> call) {
        System.out.println(name);
        AtomicInteger completed = new AtomicInteger();
        AtomicInteger rejected = new AtomicInteger();
        AtomicReference<Throwable> unexpected = new AtomicReference<>();
        replaceDelayed(new ArrayList<>());
        for (int i = 0; i < calls; i++) {
            call.apply(i).whenComplete((result, failure) -> {
                if (isOverload(failure)) {
                    rejected.incrementAndGet();
                } else if (failure != null) {
                    unexpected.set(failure);
                }
                completed.incrementAndGet();
            });
        }
        // A call may need the executor more than once, so the callbacks run in rounds, when all calls wait for them.
        while (completed.get() < calls) {
            Waits.await(name).pollDelay(Duration.ZERO).until(() -> completed.get() + delayedCount() >= calls);
            replaceDelayed(new ArrayList<>()).forEach(Runnable::run);
        }
        replaceDelayed(null).forEach(Runnable::run);

        assertThat(unexpected.get()).as(name).isNull();
        assertThat(rejected.get()).as(name).isBetween(1, calls - 1);
        call.apply(0).join();
    }

    private static boolean isOverload(Throwable failure) {
        return failure != null && (failure instanceof OverloadedException || isOverload(failure.getCause()));
    }

    private static void manyViews(Path directory) {
        try (Whorl node = node(directory).start()) {
            Bucket<Integer, byte[]> files = node.bucket("files", Codec.int32(), Codec.bytes());
            Bucket<Integer, byte[]> cached = files.cached(1_000, TIMEOUT);
            IntStream.range(0, 100).forEach(key -> files.put(key, new byte[VALUE_BYTES]));
            IntStream.range(0, 100).forEach(cached::get);
            List<View<Integer, byte[]>> views = new ArrayList<>();

            assertThatThrownBy(() -> IntStream.range(0, 10).forEach(i -> views.add(files.view())))
                    .isInstanceOf(ViewTooLargeException.class)
                    .hasMessageContaining("other views");

            assertThat(views).isNotEmpty().allMatch(view -> view.asMap().size() == 100);
            assertThat(cached.async().get(0).join()).isPresent();
            views.remove(0).close();
            assertThat(files.view().asMap()).hasSize(100);
        }
    }
}
