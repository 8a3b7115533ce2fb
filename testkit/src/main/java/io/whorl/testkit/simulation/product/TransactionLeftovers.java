package io.whorl.testkit.simulation.product;

import io.whorl.core.feature.transaction.RegisterAddress;
import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.TransactionBucket;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.store.StoredRegisters;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SimulatedStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the intents and transaction records on the disks of a cluster, without resolving any of them. */
public final class TransactionLeftovers {
    private TransactionLeftovers() {}

    /**
     * Describes the leftovers. An intent counts only if no replica has a newer record, because a stale replica is repaired
     * like that of any other change.
     */
    public static List<String> find(World world, SimulatedCluster cluster) {
        ClusterState state = cluster.registry().newestState().orElseThrow();
        long recordBucket =
                state.transactionBucket().map(BucketDefinition::number).orElse(0L);
        List<String> leftovers = new ArrayList<>();
        Map<RegisterAddress, RegisterRecord> newest = new TreeMap<>();
        for (SimulatedHost host : cluster.hosts()) {
            StorageEngine storage = new SimulatedStorage(
                    world.kernel(), host.process(), host.disk(), (writer, batch) -> {}, world.random("leftovers"));
            for (ReplicaId id : StoredRegisters.all(storage)) {
                new StoredRegisters(storage, id).forEachAfter(new byte[0], (key, record) -> {
                    if (id.bucket() == recordBucket
                            && !record.isRemoved()
                            && !TransactionBucket.isGate(key)
                            && !TransactionBucket.isSpareGate(key)) {
                        leftovers.add("a transaction record on " + host + " in " + id + ": " + record);
                    }
                    newest.merge(
                            RegisterAddress.of(id.bucket(), key),
                            record,
                            (first, second) -> first.isNewerThan(second) ? first : second);
                    return true;
                });
            }
        }
        newest.forEach((register, record) -> {
            if (record.attributes().intent()) {
                leftovers.add("an intent in " + register + ": " + record);
            }
        });
        return leftovers;
    }
}
