package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.AsyncBucket;
import io.whorl.api.AsyncScan;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Page;
import io.whorl.api.Scan;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Callers write, delete, read and scan the keys of a {@link Bucket}, one at a time and in bulk. Each caller writes keys
 * with a prefix of its own, each key once, and reads the keys of all callers. A key's value is the key itself.
 */
public final class BucketScenario extends HandleScenario {
    private static final String BUCKET = "keys";
    private static final int MAX_BULK_KEYS = 4;

    /** The keys of each caller. */
    private final List<WriteLedger> ledgers = new ArrayList<>();

    @Override
    void setUp(BucketOperations whorl, BucketOptions.Builder options) {
        whorl.createBucket(BUCKET, options.build());
        for (int owner = 0; owner < CALLERS; owner++) {
            ledgers.add(new WriteLedger(world(), "the keys with the prefix " + prefix(owner)));
            int writer = owner;
            writeSettledItems(
                    ledgers.get(owner),
                    items -> keys(writer, items).forEach(key -> bucket(whorl).put(key, key)));
        }
    }

    @Override
    World.Task open(Caller caller, CallMixer calls) {
        return new BucketCaller(caller, calls);
    }

    @Override
    void checkFinal(BucketOperations whorl) {
        Bucket<String, String> bucket = bucket(whorl);
        long total = 0;
        for (int owner = 0; owner < CALLERS; owner++) {
            BitSet found =
                    itemsOf(owner, bucket.scan().prefix(prefix(owner)).stream().toList());
            ledgers.get(owner).checkFinal(found);
            total += found.cardinality();
        }
        long counted = bucket.scan().count();
        if (counted != total) {
            world().fail(Checker.MISCOUNTED, "a scan counts " + counted + " keys, but lists " + total);
        }
    }

    private static Bucket<String, String> bucket(BucketOperations whorl) {
        return whorl.bucket(BUCKET, Codec.utf8(), Codec.utf8());
    }

    private static String prefix(int owner) {
        return owner + "/";
    }

    private static String key(int owner, int item) {
        return prefix(owner) + item;
    }

    private static List<String> keys(int owner, BitSet items) {
        return items.stream().mapToObj(item -> key(owner, item)).toList();
    }

    /** Returns the items of entries that one call or one scan has returned. */
    private BitSet itemsOf(int owner, Iterable<Map.Entry<String, String>> entries) {
        BitSet items = new BitSet();
        for (Map.Entry<String, String> entry : entries) {
            int item = Integer.parseInt(entry.getKey().substring(prefix(owner).length()));
            if (items.get(item) || !entry.getValue().equals(key(owner, item))) {
                world().fail(Checker.INVENTED_VALUE, entry + " is repeated, foreign, or has a wrong value");
            }
            items.set(item);
        }
        return items;
    }

    private final class BucketCaller implements World.Task {
        private final int self;
        private final WriteLedger own;
        private final SplitMixRandom random;
        private final CallMixer calls;
        private final Bucket<String, String> bucket;
        private final AsyncBucket<String, String> async;

        BucketCaller(Caller caller, CallMixer calls) {
            this.self = caller.index();
            this.own = ledgers.get(self);
            this.random = caller.random();
            this.calls = calls;
            this.bucket = bucket(caller.whorl());
            this.async = bucket.async();
        }

        @Override
        public void run() {
            int choice = random.below(100);
            int owner = random.below(CALLERS);
            if (choice < 25 || ledgers.get(owner).size() == 0) {
                putOne();
            } else if (choice < 45) {
                putAll();
            } else if (choice < 70 && !deletable(own).isEmpty()) {
                delete();
            } else if (choice < 95) {
                get(owner);
            } else {
                scan(owner);
            }
        }

        private void putOne() {
            BitSet item = own.newItems(1);
            String key = keys(self, item).get(0);
            if (random.chance(0.7)) {
                own.write(item, () -> calls.call(() -> bucket.put(key, key), () -> async.put(key, key)));
            } else {
                own.write(
                        item,
                        () -> calls.call(
                                () -> bucket.computeIfAbsent(key, absent -> absent),
                                () -> async.computeIfAbsent(key, absent -> absent)));
            }
        }

        private void putAll() {
            BitSet items = own.newItems(1 + random.below(MAX_BULK_KEYS));
            Map<String, String> entries = new LinkedHashMap<>();
            keys(self, items).forEach(key -> entries.put(key, key));
            own.writeEach(
                    items,
                    item -> key(self, item),
                    () -> calls.run(() -> bucket.putAll(entries), () -> async.putAll(entries)));
        }

        /** Deletes the oldest keys. */
        private void delete() {
            BitSet items = WriteLedger.items(deletable(own).stream().limit(1 + random.below(MAX_BULK_KEYS)));
            List<String> keys = keys(self, items);
            String key = keys.get(0);
            if (keys.size() > 1) {
                own.deleteEach(
                        items,
                        item -> key(self, item),
                        () -> calls.run(() -> bucket.deleteAll(keys), () -> async.deleteAll(keys)));
            } else if (random.chance(0.5)) {
                own.delete(items, () -> calls.call(() -> bucket.delete(key), () -> async.delete(key)));
            } else {
                own.delete(
                        items,
                        () -> calls.call(
                                () -> bucket.compute(key, old -> Optional.empty()),
                                () -> async.compute(key, old -> Optional.empty())));
            }
        }

        private void get(int owner) {
            WriteLedger ledger = ledgers.get(owner);
            BitSet items = WriteLedger.items(
                    IntStream.range(0, 1 + random.below(MAX_BULK_KEYS)).map(i -> random.below(ledger.size())));
            ledger.read(
                    items,
                    isStrict(),
                    () -> itemsOf(owner, values(keys(owner, items)).entrySet()));
        }

        private Map<String, String> values(List<String> keys) {
            if (keys.size() > 1) {
                return calls.call(() -> bucket.getAll(keys), () -> async.getAll(keys));
            }
            String key = keys.get(0);
            return calls.call(() -> bucket.get(key), () -> async.get(key))
                    .map(value -> Map.of(key, value))
                    .orElse(Map.of());
        }

        private void scan(int owner) {
            WriteLedger ledger = ledgers.get(owner);
            ledger.read(ledger.all(), isStrict(), () -> itemsOf(owner, pages(prefix(owner), 3 + random.below(40))));
        }

        /** Passes the tokens between the blocking and the asynchronous scan. */
        private List<Map.Entry<String, String>> pages(String prefix, int pageSize) {
            List<Map.Entry<String, String>> entries = new ArrayList<>();
            Scan<String, String> scan = bucket.scan().prefix(prefix).pageSize(pageSize);
            AsyncScan<String, String> asyncScan = async.scan().prefix(prefix).pageSize(pageSize);
            Page<String, String> page = calls.call(scan::page, asyncScan::page);
            entries.addAll(page.entries());
            while (page.next().isPresent()) {
                String token = page.next().get();
                page = calls.call(scan.after(token)::page, asyncScan.after(token)::page);
                entries.addAll(page.entries());
            }
            return entries;
        }
    }
}
