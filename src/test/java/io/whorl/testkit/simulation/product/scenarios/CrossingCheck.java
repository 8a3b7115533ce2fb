package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.Counters;
import io.whorl.api.ReadOptions;
import io.whorl.api.Registers;
import io.whorl.api.WriteOptions;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes each kind of call in a healthy cluster, and counts by the virtual time how often it has waited for another zone.
 * Every call uses a key that no other zone writes.
 */
final class CrossingCheck {
    private static final String VALUES = "timed-values";
    private static final String PAIRS = "timed-pairs";
    private static final String COUNTERS = "timed-counters";
    private static final String REGISTERS = "timed-registers";
    private static final Codec<CompositeKey<String, String>> KEYS = Codec.composite(Codec.utf8(), Codec.utf8());
    private static final Duration EXPIRY = Duration.ofHours(10);

    private final World world;
    private final Regions regions;
    private final int zone;
    private final String caller;
    private final Bucket<CompositeKey<String, String>, String> values;
    private final Counters<String> counters;
    private final Registers<String, String> registers;
    private final BucketOperations whorl;
    private int keyCount;

    CrossingCheck(World world, Regions regions, int zone, BucketOperations whorl, String caller) {
        this.world = world;
        this.regions = regions;
        this.zone = zone;
        this.caller = caller;
        this.values = whorl.bucket(VALUES, KEYS, Codec.utf8());
        this.counters = whorl.counters(COUNTERS, Codec.utf8());
        this.registers = whorl.registers(REGISTERS, Codec.utf8(), Codec.utf8());
        this.whorl = whorl;
    }

    static void createBuckets(BucketOperations whorl, int replicas) {
        whorl.createBucket(
                VALUES,
                BucketOptions.builder().replicas(replicas).partitionKeys().build());
        whorl.createBucket(PAIRS, BucketOptions.builder().replicas(2).build());
        whorl.createBucket(
                COUNTERS, BucketOptions.builder().replicas(replicas).counters().build());
        whorl.createBucket(
                REGISTERS,
                BucketOptions.builder().replicas(replicas).linearizable().build());
    }

    /** The request to a voter and the two phases of Paxos cross once each. */
    void checkClusterChange() {
        BucketOptions options = BucketOptions.builder().replicas(1).build();
        expect("the creation of a bucket", 3, () -> whorl.createBucket("of-" + caller.replace(' ', '-'), options));
    }

    /** Checks calls with a quorum of one, and with the bucket's quorums. */
    void checkOrdinaryCalls() throws InterruptedException {
        checkSingleSteps(values.with(ReadOptions.quorum(1)).with(WriteOptions.quorum(1)), 1, 1);
        BucketOptions options = values.options();
        checkSingleSteps(values, options.readQuorum(), options.writeQuorum());

        checkReadsBeforeWrites(options);
        checkRegisterUpdates();
        if (regions.zones() > 2) {
            checkWritesWithoutNearReplica();
        }
    }

    /** A write goes to its coordinator, from there to the replica in a third zone, and is acknowledged from there. */
    private void checkWritesWithoutNearReplica() throws InterruptedException {
        Bucket<String, String> pairs = whorl.bucket(PAIRS, Codec.utf8(), Codec.utf8());
        Optional<String> found = Stream.generate(() -> newKey().partition())
                .limit(100)
                .filter(name -> regions.replicasIn(zone, PAIRS, Codec.utf8().encode(name))
                        .isEmpty())
                .findFirst();
        if (found.isEmpty()) {
            return; // With few partitions, a zone can have a replica of each.
        }
        String key = found.get();
        expectOneWay("a put without a near replica", 3, () -> pairs.put(key, "first"));
        awaitReplication();
        expectOneWay("an update without a near replica", 2 + 3, () -> pairs.update(key, old -> "second"));
        awaitReplication();
        expectOneWay("a delete without a near replica", 3, () -> pairs.delete(key));
    }

    private void checkReadsBeforeWrites(BucketOptions options) throws InterruptedException {
        CompositeKey<String, String> key = newKey();
        int forRead = nearReplicas(key) >= options.readQuorum() ? 0 : 1;
        int forWrite = nearReplicas(key) >= options.writeQuorum() ? 0 : 1;
        expect("a touch of an absent key", forRead, () -> values.touch(key, EXPIRY));
        values.put(key, "first");
        awaitReplication();
        expect("an update", forRead + forWrite, () -> values.update(key, old -> "second"));
        awaitReplication();
        expect("a touch", forWrite, () -> values.touch(key, EXPIRY));
        awaitReplication();
        expect("a compute that deletes", forRead + forWrite, () -> values.compute(key, old -> Optional.empty()));

        String name = key.partition();
        byte[] encoded = Codec.utf8().encode(name);
        List<SimulatedHost> near = regions.replicasIn(zone, COUNTERS, encoded);
        int forAdd = near.size() >= options.writeQuorum() ? 0 : 1;
        expect("the first add", forAdd, () -> counters.add(name, 1));
        expect("a later add", forAdd, () -> counters.add(name, 1));
        // The node that orders these adds must read before it writes, and only a forward can bring it a read.
        boolean isOrderedHere =
                near.contains(regions.replicas(COUNTERS, encoded).get(0));
        expect("an addAndGet", isOrderedHere ? 2 * forAdd : forAdd, () -> counters.addAndGet(name, 1));
    }

    /** The writer has not read the register before the first update. */
    private void checkRegisterUpdates() throws InterruptedException {
        String key = newKey().partition();
        byte[] encoded = Codec.utf8().encode(key);
        List<SimulatedHost> replicas = regions.replicas(REGISTERS, encoded);
        List<SimulatedHost> near = regions.replicasIn(zone, REGISTERS, encoded);
        int forMajority = 2 * near.size() > replicas.size() ? 0 : 1;
        int forUpdate = near.contains(replicas.get(0)) ? 2 * forMajority : 3;
        expect("the first update of a register", forUpdate, () -> registers.update(key, old -> "first"));
        awaitReplication();
        expect("a later update of a register", forUpdate, () -> registers.update(key, old -> "second"));
        awaitReplication();
        expect("a get of a register", forMajority, () -> registers.get(key));
    }

    private void checkSingleSteps(Bucket<CompositeKey<String, String>, String> bucket, int reads, int writes)
            throws InterruptedException {
        CompositeKey<String, String> key = newKey();
        int forRead = nearReplicas(key) >= reads ? 0 : 1;
        int forWrite = nearReplicas(key) >= writes ? 0 : 1;
        String quorums = " with R = " + reads + " and W = " + writes;
        expect("a put" + quorums, forWrite, () -> bucket.put(key, "first"));
        awaitReplication();
        expect(
                "a batch" + quorums,
                forWrite,
                () -> bucket.batch().put(key, "second").commit());
        awaitReplication();
        expect("a get" + quorums, forRead, () -> bucket.get(key));
        expect(
                "a scan" + quorums,
                forRead,
                () -> bucket.scan().prefix(CompositeKey.of(key.partition())).page());
        expect("a delete" + quorums, forWrite, () -> bucket.delete(key));
    }

    /** Checks that no local call waits for another zone, whether the links are slow or cut. */
    void checkLocalCalls() {
        expect("opening a bucket", 0, () -> whorl.bucket(VALUES, KEYS, Codec.utf8()));
        expect("opening counters", 0, () -> whorl.counters(COUNTERS, Codec.utf8()));
        expect("opening registers", 0, () -> whorl.registers(REGISTERS, Codec.utf8(), Codec.utf8()));
        Bucket<CompositeKey<String, String>, String> bucket = values.local();
        CompositeKey<String, String> key = newKey();
        expect("a local put", 0, () -> bucket.put(key, "first"));
        expect("a local batch", 0, () -> bucket.batch().put(key, "second").commit());
        expect(
                "a local put with a context",
                0,
                () -> bucket.put(key, "third", bucket.fetch(key).context()));
        expect("a local update", 0, () -> bucket.update(key, old -> old.orElseThrow() + " again"));
        expect("a local touch", 0, () -> bucket.touch(key, EXPIRY));
        expect(
                "a local scan",
                0,
                () -> bucket.scan().prefix(CompositeKey.of(key.partition())).page());
        expect("a local delete", 0, () -> bucket.delete(key));
        expect("a local add", 0, () -> counters.local().add(key.partition(), 1));
        expect("a local addAndGet", 0, () -> counters.local().addAndGet(key.partition(), 1));
    }

    private CompositeKey<String, String> newKey() {
        return CompositeKey.of(caller + " " + keyCount++, "value");
    }

    private int nearReplicas(CompositeKey<String, String> key) {
        return regions.replicasIn(zone, VALUES, KEYS.encode(key)).size();
    }

    /** Replicas that differ can cost a read or a write a second step. */
    private void awaitReplication() throws InterruptedException {
        world.sleep(Duration.ofNanos(Regions.ROUND_TRIP_NANOS));
    }

    private void expect(String call, int maxRoundTrips, Runnable run) {
        expectOneWay(call, 2 * maxRoundTrips, run);
    }

    private void expectOneWay(String call, int maxCrossings, Runnable run) {
        long start = world.now();
        run.run();
        world.count(true);
        long crossings = 2 * (world.now() - start) / Regions.ROUND_TRIP_NANOS;
        if (crossings > maxCrossings) {
            world.fail(
                    Checker.CROSSED_ZONES,
                    call + " of " + caller + " took " + crossings + " one-way trips between zones, but needs at most "
                            + maxCrossings);
        }
    }
}
