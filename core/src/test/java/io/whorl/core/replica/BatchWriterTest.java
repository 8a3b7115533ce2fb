package io.whorl.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.value.KeyedMutation;
import io.whorl.core.testing.ReplicaPairFixture;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BatchWriterTest extends ReplicaPairFixture {
    private static final List<KeyedMutation> BATCH = List.of(new KeyedMutation(KEY, PUT));

    @Test
    void a_batch_is_newer_than_the_values_that_it_replaces() {
        receive(peer.write(KEY, PUT, 5_000));

        assertThat(replica.write(BATCH, Map.of(), 1).timestamp()).isGreaterThan(5_000);
    }

    @Test
    void a_batch_does_not_cover_the_future_writes_of_its_replica() {
        Actor actor = replica.write(KEY, PUT, 1).dot().actor();

        replica.write(BATCH, Map.of(new ByteKey(KEY), DotSet.range(actor, 1, 50)), 2);

        assertThat(replica.current(KEY).history()).isEqualTo(replica.seen());
    }
}
