package io.whorl.processes;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Index;
import io.whorl.api.IndexField;
import io.whorl.api.Lock;
import io.whorl.api.Locks;
import io.whorl.api.Registers;
import io.whorl.api.Sets;
import io.whorl.api.View;
import io.whorl.api.WhorlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Uses every feature of the API in turn, on a bounded amount of live data. Thread-safe. */
final class SoakWorkload {
    private static final int DOCUMENTS = 1_200;
    private static final int DOCUMENTS_PER_CALL = 40;

    private static final Duration LIFETIME = Duration.ofMinutes(5);

    private final BucketOperations whorl;
    private final Random random = new Random();
    private final Map<String, Runnable> features = new TreeMap<>();
    private final List<String> names;
    private final Set<String> succeeded = ConcurrentHashMap.newKeySet();
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final Bucket<Integer, byte[]> documents;

    SoakWorkload(BucketOperations whorl) {
        this.whorl = whorl;
        this.documents = whorl.bucket("documents", Codec.int32(), Codec.bytes());
        addValues();
        addStructures();
        addQueriesAndChanges();
        addRegisters();
        this.names = List.copyOf(features.keySet());
    }

    private int key() {
        return random.nextInt(DOCUMENTS);
    }

    private byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String newId() {
        return UUID.randomUUID().toString();
    }

    /** Writes one of the documents, which together exceed the caches. */
    private void putDocument(int key) {
        documents.put(key, newDocument());
    }

    private byte[] newDocument() {
        return bytes(10_000 + random.nextInt(80_000));
    }

    void putAllDocuments() {
        for (int first = 0; first < DOCUMENTS; first += DOCUMENTS_PER_CALL) {
            documents.putAll(IntStream.range(first, first + DOCUMENTS_PER_CALL)
                    .boxed()
                    .collect(Collectors.toMap(key -> key, key -> newDocument())));
        }
    }

    private void addValues() {
        whorl.defineBucket("bounded", BucketOptions.builder().maxBytes(2 << 20).build());
        Bucket<String, byte[]> bounded = whorl.bucket("bounded", Codec.utf8(), Codec.bytes());
        Bucket<Integer, byte[]> sessions =
                whorl.bucket("sessions", Codec.int32(), Codec.bytes()).expireAfter(LIFETIME);
        features.put("put", () -> putDocument(key()));
        features.put("get", () -> documents.get(key()));
        features.put(
                "async",
                () -> documents.async().getAll(List.of(key(), key(), key())).join());
        features.put("scan", () -> documents.scan().pageSize(5).page());
        features.put("eviction", () -> bounded.put(newId(), bytes(20_000)));
        features.put(
                "expiry",
                () -> sessions.putAll(Map.of(key(), bytes(500), DOCUMENTS + random.nextInt(1 << 30), bytes(500))));
        features.put("touch", () -> sessions.touch(key(), LIFETIME));
        features.put("update", () -> sessions.update(key(), old -> bytes(500)));
        features.put("delete", () -> sessions.delete(key()));
    }

    private void addStructures() {
        Counters<Integer> counters = whorl.counters("counters", Codec.int32());
        Sets<Integer, Integer> sets = whorl.sets("sets", Codec.int32(), Codec.int32());
        features.put("counter", () -> counters.addAndGet(key(), 1));
        features.put("set", () -> {
            int set = random.nextInt(20);
            sets.addAll(set, List.of(key(), key()));
            if (sets.size(set) > 50) {
                sets.clear(set);
            }
        });
    }

    private void addQueriesAndChanges() {
        Bucket<Integer, String> orders = whorl.bucket("orders", Codec.int32(), Codec.utf8());
        Index<String, Integer, String> byCustomer = orders.index(IndexField.text("/customer"));
        Bucket<Integer, String> cached = orders.cached(500, LIFETIME);
        View<Integer, String> view = orders.view();
        Function<Integer, Map<Integer, String>> byLength = view.indexedBy(String::length);
        view.subscribe(difference -> succeeded.add("differences"));
        orders.changes().subscribe(event -> succeeded.add("stream"));
        orders.changes().consume("billing", event -> succeeded.add("group"));
        features.put("order", () -> orders.put(key(), "{\"customer\":\"" + random.nextInt(100) + "\"}"));
        features.put("index", () -> byCustomer.find("" + random.nextInt(100)).page());
        features.put("cache", () -> cached.get(key()));
        features.put("view", () -> byLength.apply(17).size());
    }

    private void addRegisters() {
        Registers<String, String> requests =
                whorl.registers("requests", Codec.utf8(), Codec.utf8()).expireAfter(LIFETIME);
        Registers<Integer, Long> wallets = whorl.registers("wallets", Codec.int32(), Codec.int64());
        Locks locks = whorl.locks("locks");
        features.put("register", () -> requests.putIfAbsent(newId(), "done"));
        features.put("lock", () -> locks.tryAcquire(newId(), LIFETIME).ifPresent(Lock::close));
        features.put("transaction", () -> {
            int from = key();
            int to = key();
            whorl.transact(tx -> {
                tx.put(wallets, from, tx.get(wallets, from).orElse(0L) - 1);
                tx.put(wallets, to, tx.get(wallets, to).orElse(0L) + 1);
                return null;
            });
        });
    }

    /** Uses the next feature. A failure is only counted, because the soak kills a node. */
    void step() {
        String name = names.get((int) (steps.getAndIncrement() % names.size()));
        try {
            features.get(name).run();
            succeeded.add(name);
        } catch (WhorlException | CompletionException e) {
            failures.incrementAndGet();
        }
    }

    /** Returns the features that have never worked, and a remark if more than one step in twenty has failed. */
    List<String> problems() {
        List<String> problems = new ArrayList<>(names);
        problems.addAll(List.of("differences", "stream", "group"));
        problems.removeAll(succeeded);
        if (20 * failures.get() > steps.get()) {
            problems.add(failures + " of " + steps + " steps failed");
        }
        return problems;
    }
}
