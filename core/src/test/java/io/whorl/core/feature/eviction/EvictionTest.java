package io.whorl.core.feature.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.replica.Replica;
import io.whorl.core.store.index.SizeLedger.ListedKey;
import io.whorl.core.testing.OnePartitionFixture;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which replicas count toward the bound of a bucket, and which keys an eviction spares. */
class EvictionTest extends OnePartitionFixture {
    private Replica replica;

    @BeforeEach
    void storeKey() {
        start(2, BucketOptions.builder().replicas(1).maxBytes(1 << 20).build());
        nodes.get(0).put(bucket, "k", "old");
        world.run(100);
        replica = replica(nodes.get(0));
    }

    @Test
    void a_former_replica_does_not_count_toward_the_bound() {
        assertThat(replica.store().ledger().bytes()).isPositive();
        deliverOnly();
        beginLeave();
        finishMove();

        inform(nodes.get(0));

        assertThat(replica.store().ledger()).isNull();
    }

    @Test
    void a_key_that_was_written_after_it_was_listed_is_not_evicted() {
        ListedKey listed = replica.store().ledger().inEvictionOrder(0).next();
        assertThat(Eviction.deletes(replica, List.of(listed))).hasSize(1);

        nodes.get(0).put(bucket, "k", "new");

        assertThat(Eviction.deletes(replica, List.of(listed))).isEmpty();
    }
}
