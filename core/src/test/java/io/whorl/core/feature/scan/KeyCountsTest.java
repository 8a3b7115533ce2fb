package io.whorl.core.feature.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.value.Mutation;
import io.whorl.core.replica.IncomingRecord;
import io.whorl.core.testing.ReplicaPairFixture;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCountsTest extends ReplicaPairFixture {

    @Test
    void a_seen_set_does_not_describe_a_replica_during_a_stream() {
        peer.write(KEY, PUT, 1);
        assertThat(KeyCounts.seenSet(replica)).isNotNull();

        stream();

        assertThat(KeyCounts.seenSet(replica)).isNull();
    }

    @Test
    void an_unseen_delete_is_not_overlooked_behind_many_seen_ones() {
        // The replica misses the first dot, so each record keeps its own context.
        DotSet missed = peer.write(KEY, PUT, 1).dots();
        for (int i = 0; i < 1_100; i++) {
            byte[] key = WorldNode.bytes("k" + i);
            DotSet delete = peer.write(key, Mutation.delete(), 2).dots();
            replica.receive(new IncomingRecord(key, new Record(List.of(), delete), delete));
        }

        replica.receive(new IncomingRecord(KEY, new Record(List.of(), missed), DotSet.empty()));

        assertThat(KeyCounts.seenSet(replica)).isNull();
    }
}
