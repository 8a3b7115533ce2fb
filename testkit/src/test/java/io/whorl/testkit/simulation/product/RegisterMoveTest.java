package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.RegisterMessage.RegisterReplicaRequest;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RegisterMoveTest {
    private static final int VALUE_BYTES = 50_000;

    @Test
    void a_move_is_not_aborted_because_its_own_value_takes_seconds_to_arrive() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated")
                    .nodes(2)
                    .options(config ->
                            config.with(NodeOptions.ZONE, "").with(NodeOptions.PROBE_INTERVAL, Duration.ofSeconds(10)))
                    .start();
            cluster.node(0)
                    .registers("originals", Codec.utf8(), Codec.bytes())
                    .putIfAbsent("photo", new byte[VALUE_BYTES]);
            cluster.settle();
            SimulatedHost joiner = cluster.registry().unused().get(0);
            cluster.network().limit(cluster.hosts(), List.of(joiner), VALUE_BYTES / 6);
            Set<Long> moveEpochs = new TreeSet<>();
            cluster.network().conditions().lostMessages = (to, message) -> {
                if (message instanceof RegisterReplicaRequest request && request.bytes() > VALUE_BYTES) {
                    moveEpochs.add(request.changed());
                }
                return false;
            };

            joiner.putInService(cluster.joiningConfig(joiner.index(), cluster.hosts(), Optional.empty()));
            joiner.startIfDown();
            world.await("the node has joined", joiner::isReady);
            world.await(
                    "the slots have moved",
                    () -> cluster.registry()
                            .newestState()
                            .orElseThrow()
                            .layout()
                            .target()
                            .isEmpty());

            assertThat(moveEpochs).hasSize(1);
        });
    }
}
