package io.whorl.core.feature.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import io.whorl.core.version.Subtotal;
import java.util.List;
import org.junit.jupiter.api.Test;

class CounterWriterTest extends OnePartitionFixture {

    @Test
    void a_subtotal_that_a_fallback_node_may_continue_is_not_offered_for_a_fold() {
        start(1, BucketOptions.builder().counters().build());
        Replica replica = replica(nodes.get(0));
        Dot ofFallback = new Dot(new Actor(8, 0, ActorRole.FALLBACK), 1);
        Dot ofReplica = new Dot(new Actor(9, 0, ActorRole.REPLICA), 1);
        Record counter = Record.empty()
                .put(NO_DOTS, ofFallback, new Subtotal(Subtotal.FALLBACK, 1).toBytes(), 1, 0)
                .put(NO_DOTS, ofReplica, new Subtotal(101, 1).toBytes(), 2, 0);
        replica.receive(List.of(new IncomingRecord(KEY, counter, counter.siblingDots())));

        assertThat(new CounterWriter(replica, PlantedBugs.NONE).foreignSubtotals(KEY))
                .extracting(Sibling::dot)
                .containsExactly(ofReplica);
    }
}
