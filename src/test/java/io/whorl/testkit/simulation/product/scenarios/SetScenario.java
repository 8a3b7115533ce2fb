package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.AsyncSets;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.Sets;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Callers add to {@link Sets}, remove from them, clear them and list them. Each caller changes a set of its own, adds each
 * element once, and reads the sets of all callers.
 *
 * <p>Sets are cleared only in a strict bucket, because an element that a fallback node holds may survive a removal.
 */
public final class SetScenario extends HandleScenario {
    private static final String BUCKET = "sets";
    private static final int MAX_BULK_ELEMENTS = 4;

    /** The elements of each caller's set. */
    private final List<WriteLedger> ledgers = new ArrayList<>();

    @Override
    void setUp(BucketOperations whorl, BucketOptions.Builder options) {
        whorl.createBucket(BUCKET, options.partitionKeys().build());
        for (int owner = 0; owner < CALLERS; owner++) {
            ledgers.add(new WriteLedger(world(), "set " + owner));
            long key = owner;
            writeSettledItems(
                    ledgers.get(owner),
                    items -> items.stream()
                            .asLongStream()
                            .forEach(element -> sets(whorl).add(key, element)));
        }
    }

    @Override
    World.Task open(Caller caller, CallMixer calls) {
        return new SetCaller(caller, calls);
    }

    @Override
    void checkFinal(BucketOperations whorl) {
        Sets<Long, Long> sets = sets(whorl);
        for (long key = 0; key < CALLERS; key++) {
            List<Long> elements = sets.stream(key).toList();
            ledgers.get((int) key).checkFinal(itemsOf(elements));
            long size = sets.size(key);
            if (size != elements.size()) {
                world().fail(Checker.MISCOUNTED, "set " + key + " has the size " + size + ", but lists " + elements);
            }
        }
    }

    private static Sets<Long, Long> sets(BucketOperations whorl) {
        return whorl.sets(BUCKET, Codec.int64(), Codec.int64());
    }

    private BitSet itemsOf(List<Long> elements) {
        BitSet items = WriteLedger.items(elements.stream().mapToInt(Long::intValue));
        if (items.cardinality() != elements.size()) {
            world().fail(Checker.INVENTED_VALUE, "a set lists an element twice: " + elements);
        }
        return items;
    }

    private final class SetCaller implements World.Task {
        private final long self;
        private final WriteLedger own;
        private final SplitMixRandom random;
        private final CallMixer calls;
        private final Sets<Long, Long> sets;
        private final AsyncSets<Long, Long> async;

        SetCaller(Caller caller, CallMixer calls) {
            this.self = caller.index();
            this.own = ledgers.get(caller.index());
            this.random = caller.random();
            this.calls = calls;
            this.sets = sets(caller.whorl());
            this.async = sets.async();
        }

        @Override
        public void run() {
            int choice = random.below(100);
            int owner = random.below(CALLERS);
            boolean mayRemove = !deletable(own).isEmpty();
            if (choice < 30 || ledgers.get(owner).size() == 0) {
                add();
            } else if (choice < 50) {
                addAll();
            } else if (choice < 65 && mayRemove) {
                remove(deletable(own).nextSetBit(0));
            } else if (choice < 72 && mayRemove && isStrict()) {
                own.delete(own.all(), () -> calls.run(() -> sets.clear(self), () -> async.clear(self)));
            } else if (choice < 90) {
                contains(owner, random.below(ledgers.get(owner).size()));
            } else {
                list(owner);
            }
        }

        private void add() {
            BitSet item = own.newItems(1);
            long element = item.nextSetBit(0);
            own.write(item, () -> calls.run(() -> sets.add(self, element), () -> async.add(self, element)));
        }

        private void addAll() {
            BitSet items = own.newItems(1 + random.below(MAX_BULK_ELEMENTS));
            List<Long> elements = items.stream().asLongStream().boxed().toList();
            own.writeEach(
                    items,
                    item -> CompositeKey.of(self, (long) item),
                    () -> calls.run(() -> sets.addAll(self, elements), () -> async.addAll(self, elements)));
        }

        private void remove(long element) {
            own.delete(
                    WriteLedger.item((int) element),
                    () -> calls.run(() -> sets.remove(self, element), () -> async.remove(self, element)));
        }

        private void contains(long key, long element) {
            BitSet item = WriteLedger.item((int) element);
            ledgers.get((int) key).read(item, isStrict(), () -> {
                boolean found = calls.call(() -> sets.contains(key, element), () -> async.contains(key, element));
                return found ? item : new BitSet();
            });
        }

        private void list(long key) {
            WriteLedger ledger = ledgers.get((int) key);
            ledger.read(
                    ledger.all(),
                    isStrict(),
                    () -> itemsOf(calls.call(() -> sets.stream(key).toList(), () -> listAsync(key))));
        }

        private CompletableFuture<List<Long>> listAsync(long key) {
            List<Long> elements = new ArrayList<>();
            return async.forEach(key, elements::add).thenApply(done -> elements);
        }
    }
}
