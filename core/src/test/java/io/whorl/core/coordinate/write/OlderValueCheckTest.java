package io.whorl.core.coordinate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.write.WritePayload.RecordPayload;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.AcknowledgementContent;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OlderValueCheckTest extends OnePartitionFixture {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_local_write_finds_an_older_value_that_only_the_rest_of_its_zone_has(boolean hasOlderValue) {
        zones = 2;
        start(4, quorums(4, 2, 3));
        deliverOnly(ReplicaMessage.Read.class, ReplicaMessage.ReadResponse.class);
        WorldNode coordinator = world.node(0);
        if (hasOlderValue) {
            replica(world.node(2)).write(KEY, Mutation.put(KEY, 0), 1);
        }
        RequestParameters local = RequestParameters.ofReplicas(
                replicaId(), bucket, KEY, ReplicaSlots.LOCAL_QUORUM, world.now() + WorldNode.TIMEOUT);
        ReplicaPut delete = new ReplicaPut(
                shard(coordinator),
                WriteOrder.NONE,
                replica(coordinator),
                local,
                Mutation.delete(),
                new RecordingCallback<>());
        RecordPayload payload = RecordPayload.of(
                replica(coordinator).write(KEY, Mutation.delete(), 2), true, AcknowledgementContent.NONE);
        List<Boolean> isClear = new ArrayList<>();

        OlderValueCheck.run(shard(coordinator), local, delete, payload, isClear::add);
        world.run(100);

        assertThat(isClear).containsExactly(!hasOlderValue);
    }
}
