package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Lock;
import io.whorl.api.Registers;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Puts, updates, a lock and transactions on every instance and on a client, while a {@link DeploymentScenario} replaces the instances. */
final class DeploymentLoad {
    /** The size of the data that is stored at the beginning. The calls add little to it. */
    static final int INITIAL_BYTES = 512 << 10;

    static final int LARGE_VALUE_BYTES = 8 << 10;

    private static final Duration MEAN_PAUSE = Duration.ofMillis(800);

    private final World world;
    private final WriteLedger puts;
    private final WriteLedger updates;
    private final WriteLedger transactions;
    private final WriteLedger appends;
    private final SplitMixRandom random;

    /** A call that has begun after this time must succeed. */
    private long calmSince = Long.MAX_VALUE;

    private boolean isStopping;

    DeploymentLoad(World world, BucketOperations whorl) {
        this.world = world;
        this.puts = new WriteLedger(world, "puts");
        this.updates = new WriteLedger(world, "updates");
        this.transactions = new WriteLedger(world, "transactions");
        this.appends = new WriteLedger(world, "appends");
        this.random = world.random("load");
        String large = "x".repeat(LARGE_VALUE_BYTES);
        for (int i = 0; i < INITIAL_BYTES / LARGE_VALUE_BYTES; i++) {
            write(puts, key -> bucket(whorl, "puts").put(key, large));
        }
        update(whorl);
        transact(whorl);
        lock(whorl);
    }

    void forbidFailures() {
        calmSince = Math.min(calmSince, world.now());
    }

    void permitFailures() {
        calmSince = Long.MAX_VALUE;
    }

    /** Makes calls until the load stops, or the instance gets no more traffic. */
    void run(BucketOperations whorl, SimulatedPlatform platform, BooleanSupplier hasTraffic)
            throws InterruptedException {
        List<Consumer<BucketOperations>> calls = List.of(
                this::put, this::put, this::read, this::update, this::transact, this::appendToSharedPair, this::lock);
        while (!isStopping && hasTraffic.getAsBoolean()) {
            long begunAt = world.now();
            try {
                random.pick(calls).accept(whorl);
                world.count(true);
            } catch (WhorlException e) {
                world.count(false);
                if (begunAt > calmSince && hasTraffic.getAsBoolean()) {
                    world.fail(Checker.UNAVAILABLE, "a call has failed during an orderly deployment: " + e);
                }
            }
            platform.sleep(1 + random.exponential(MEAN_PAUSE.toNanos()));
        }
    }

    void stop() {
        isStopping = true;
    }

    void checkFinal(BucketOperations whorl) {
        puts.checkFinal(found(puts, bucket(whorl, "puts").strict()::containsKey));
        updates.checkFinal(found(updates, bucket(whorl, "updates").strict()::containsKey));
        Registers<String, String> pairs = pairs(whorl);
        BitSet left = found(transactions, key -> pairs.get("left-" + key).isPresent());
        BitSet right = found(transactions, key -> pairs.get("right-" + key).isPresent());
        checkBothSides(transactions, left, right);
        checkBothSides(appends, appended(pairs, "left"), appended(pairs, "right"));
    }

    private BitSet appended(Registers<String, String> pairs, String side) {
        return found(
                appends, List.of(pairs.get(side).map(Held::value).orElse("").split(" "))::contains);
    }

    private void checkBothSides(WriteLedger ledger, BitSet left, BitSet right) {
        ledger.checkFinal(left);
        if (!left.equals(right)) {
            world.fail(
                    Checker.NOT_LINEARIZABLE,
                    "transactions have written " + left + " on one side, but " + right + " on the other");
        }
    }

    private void put(BucketOperations whorl) {
        write(puts, key -> bucket(whorl, "puts").put(key, "value"));
    }

    private void read(BucketOperations whorl) {
        int item = random.below(puts.size());
        puts.read(
                WriteLedger.item(item),
                false,
                () -> bucket(whorl, "puts").containsKey(String.valueOf(item)) ? WriteLedger.item(item) : new BitSet());
    }

    private void update(BucketOperations whorl) {
        write(updates, key -> bucket(whorl, "updates").update(key, old -> "value"));
    }

    private void transact(BucketOperations whorl) {
        Registers<String, String> pairs = pairs(whorl);
        write(
                transactions,
                key -> whorl.transact(transaction -> {
                    transaction.put(pairs, "left-" + key, "value");
                    transaction.put(pairs, "right-" + key, "value");
                    return null;
                }));
    }

    /** All callers compete for these two registers. */
    private void appendToSharedPair(BucketOperations whorl) {
        Registers<String, String> pairs = pairs(whorl);
        write(
                appends,
                item -> whorl.transact(transaction -> {
                    for (String side : List.of("left", "right")) {
                        transaction.put(
                                pairs, side, transaction.get(pairs, side).orElse("") + " " + item);
                    }
                    return null;
                }));
    }

    private void lock(BucketOperations whorl) {
        whorl.locks("locks").tryAcquire("leader", Duration.ofSeconds(10)).ifPresent(Lock::close);
    }

    private static void write(WriteLedger ledger, Consumer<String> call) {
        BitSet item = ledger.newItems(1);
        ledger.write(item, () -> call.accept(String.valueOf(item.nextSetBit(0))));
    }

    private static BitSet found(WriteLedger ledger, Predicate<String> exists) {
        return WriteLedger.items(ledger.all().stream().filter(item -> exists.test(String.valueOf(item))));
    }

    private static Bucket<String, String> bucket(BucketOperations whorl, String name) {
        return whorl.bucket(name, Codec.utf8(), Codec.utf8());
    }

    private static Registers<String, String> pairs(BucketOperations whorl) {
        return whorl.registers("pairs", Codec.utf8(), Codec.utf8());
    }
}
