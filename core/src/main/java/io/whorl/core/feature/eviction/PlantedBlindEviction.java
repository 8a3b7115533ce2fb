package io.whorl.core.feature.eviction;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.write.BatchPut;
import io.whorl.core.coordinate.write.WriteOrder;
import io.whorl.core.replica.Replica;
import io.whorl.core.store.index.SizeLedger.ListedKey;
import java.util.List;

/** The planted bug {@link PlantedBug#EVICTION_REMOVES_UNSEEN}: an eviction deletes the values of all replicas. */
final class PlantedBlindEviction {
    private PlantedBlindEviction() {}

    static void begin(ShardContext shard, Replica replica, List<ListedKey> victims) {
        int quorum = replica.bucket().options().replicas();
        RequestParameters params = Eviction.parameters(shard, replica, victims, quorum);
        BatchPut.begin(
                shard, WriteOrder.NONE, replica, params, Eviction.deletes(replica, victims), 0, Eviction.NO_CALLER);
    }
}
