package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Counters;
import io.whorl.api.Outcome;
import io.whorl.api.WhorlException;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A caller on every node and every client of some {@link Regions}, which makes only local requests. Each caller writes
 * and deletes keys of its own, each key once, and reads those of its zone. All callers add to one counter.
 */
final class LocalWorkload {
    private static final long MEAN_PAUSE_NANOS = 250 * Kernel.MILLI;
    private static final String COUNTER = "all zones";

    private final World world;
    private final Regions regions;
    private final Function<BucketOperations, Bucket<String, String>> values;
    private final Function<BucketOperations, Counters<String>> counters;
    private final List<KeyOwner> owners = new ArrayList<>();
    private final List<SimulatedPlatform> active = new ArrayList<>();
    private int starts;
    private long possibleAdds;
    private long addsAcknowledged;
    private boolean stopping;

    /** A caller, across the restarts of its process. */
    private record KeyOwner(String prefix, int zone, WriteLedger ledger) {}

    LocalWorkload(
            World world,
            Regions regions,
            Function<BucketOperations, Bucket<String, String>> values,
            Function<BucketOperations, Counters<String>> counters) {
        this.world = world;
        this.regions = regions;
        this.values = values;
        this.counters = counters;
    }

    void start() {
        SimulatedCluster cluster = regions.cluster();
        for (SimulatedHost host : cluster.hosts()) {
            int index = host.index();
            KeyOwner owner = newOwner(index % regions.zones());
            cluster.runOnEveryStart(index, "local", () -> {
                EmbeddedNode node = cluster.node(index);
                SimulatedPlatform process = cluster.platform(index);
                process.join(node.ready().toCompletableFuture());
                repeat(owner, node, process);
            });
        }
        for (int zone = 0; zone < regions.zones(); zone++) {
            KeyOwner owner = newOwner(zone);
            SimulatedPlatform process = regions.machine(zone).platform();
            world.spawn(process, "local", () -> repeat(owner, regions.client(owner.zone), process));
        }
    }

    private KeyOwner newOwner(int zone) {
        String prefix = owners.size() + "/";
        KeyOwner owner =
                new KeyOwner(prefix, zone, new WriteLedger(world, "the keys " + prefix + " of " + Regions.name(zone)));
        owners.add(owner);
        return owner;
    }

    private void repeat(KeyOwner owner, BucketOperations whorl, SimulatedPlatform process) throws InterruptedException {
        SplitMixRandom random = world.random("local-" + starts++);
        Bucket<String, String> bucket = null;
        Counters<String> counter = null;
        active.add(process);
        while (!stopping) {
            try {
                bucket = bucket == null ? values.apply(whorl).local() : bucket;
                counter = counter == null ? counters.apply(whorl).local() : counter;
                step(owner, bucket, counter, random);
                world.count(true);
            } catch (WhorlException e) {
                world.count(false);
            }
            process.sleep(1 + random.exponential(MEAN_PAUSE_NANOS));
        }
        active.remove(process);
    }

    private void step(KeyOwner self, Bucket<String, String> bucket, Counters<String> counter, SplitMixRandom random) {
        WriteLedger own = self.ledger;
        KeyOwner other = random.pick(
                owners.stream().filter(owner -> owner.zone == self.zone).toList());
        int choice = random.below(100);
        if (choice < 25 || other.ledger.size() == 0) {
            BitSet item = own.newItems(1);
            own.write(item, () -> bucket.put(self.prefix + item.nextSetBit(0), "value"));
        } else if (choice < 35 && !own.present().isEmpty()) {
            int newest = own.present().length() - 1;
            own.delete(WriteLedger.item(newest), () -> bucket.delete(self.prefix + newest));
        } else if (choice < 45) {
            possibleAdds++;
            try {
                counter.add(COUNTER, 1);
            } catch (WhorlException e) {
                possibleAdds -= e.outcome() == Outcome.NOT_APPLIED ? 1 : 0;
                throw e;
            }
            addsAcknowledged++;
        } else if (choice < 95) {
            // The newest writes are the most likely to be missed.
            int size = other.ledger.size();
            int item = size - 1 - random.below(random.chance(0.5) ? size : Math.min(size, 3));
            other.ledger.read(
                    WriteLedger.item(item),
                    true,
                    () -> bucket.get(other.prefix + item).isPresent() ? WriteLedger.item(item) : new BitSet());
        } else {
            other.ledger.read(other.ledger.all(), true, () -> scan(bucket, other));
        }
    }

    private static BitSet scan(Bucket<String, String> bucket, KeyOwner owner) {
        IntStream items = bucket.scan().prefix(owner.prefix).stream()
                .map(Map.Entry::getKey)
                .mapToInt(key -> Integer.parseInt(key.substring(owner.prefix.length())));
        return WriteLedger.items(items);
    }

    void stop() throws InterruptedException {
        stopping = true;
        world.await("the local callers have returned", () -> active.stream().noneMatch(SimulatedPlatform::isAlive));
    }

    /** Checks that every zone has the writes of all zones, once the cluster has settled. */
    void checkFinal() {
        for (int zone = 0; zone < regions.zones(); zone++) {
            BucketOperations node = regions.cluster().node(zone);
            Bucket<String, String> bucket = values.apply(node).local();
            owners.forEach(owner -> owner.ledger.checkFinal(scan(bucket, owner)));
            long total = counters.apply(node).local().get(COUNTER);
            if (total < addsAcknowledged || total > possibleAdds) {
                world.fail(
                        Checker.MISCOUNTED,
                        Regions.name(zone) + " counts " + total + " of " + possibleAdds + " adds, of which "
                                + addsAcknowledged + " were acknowledged");
            }
        }
    }
}
