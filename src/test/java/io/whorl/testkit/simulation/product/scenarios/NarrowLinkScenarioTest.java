package io.whorl.testkit.simulation.product.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.NarrowLink;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("background")
class NarrowLinkScenarioTest {
    @ParameterizedTest
    @EnumSource
    void background_work_ends_on_one_megabit_and_leaves_room_for_reads(NarrowLinkScenario.BackgroundWork work) {
        VirtualTime.run(world -> new NarrowLinkScenario().run(world, work, 125_000, 10_000));
    }

    @ParameterizedTest
    @EnumSource(names = {"PULLS", "HINTS", "LISTING"})
    void large_values_cross_twenty_megabits_at_most_twice(NarrowLinkScenario.BackgroundWork work) {
        VirtualTime.run(world -> new NarrowLinkScenario().run(world, work, 2_500_000, 100_000));
    }

    @ParameterizedTest
    @EnumSource
    void values_of_a_megabyte_leave_room_for_reads_on_twenty_megabits(NarrowLinkScenario.BackgroundWork work) {
        VirtualTime.run(world -> new NarrowLinkScenario().run(world, work, 2_500_000, 1_000_000));
    }

    @Test
    void the_partitions_of_registers_do_not_all_send_their_first_values_at_once() {
        VirtualTime.run(world ->
                new NarrowLinkScenario().run(world, NarrowLinkScenario.BackgroundWork.REGISTERS, 125_000, 50_000));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_large_register_is_not_sent_again_while_it_is_on_its_way(int caller) {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated")
                    .nodes(3)
                    .without(EnumSet.allOf(FaultClass.class))
                    .start();
            Registers<String, byte[]> originals =
                    cluster.node(caller).registers("originals", Codec.utf8(), Codec.bytes());
            originals.get("photo");
            cluster.settle();
            List<SimulatedHost> far = new ArrayList<>(cluster.hosts());
            List<SimulatedHost> near = List.of(far.remove(caller));
            NarrowLink link = new NarrowLink(world, cluster.network(), near, far, 2_500_000);

            originals.putIfAbsent("photo", new byte[600_000]);
            world.sleep(Duration.ofSeconds(10));
            for (int i = 0; i < 3; i++) {
                assertThat(originals.get("photo")).isPresent();
            }
            world.sleep(Duration.ofSeconds(10));

            assertThat(link.bytes() / 600_000)
                    .as("two copies for each of the four calls")
                    .isLessThanOrEqualTo(8);
        });
    }

    @Test
    void registers_take_no_turns_on_a_link_that_is_only_long() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated")
                    .nodes(3)
                    .maxLatency(Kernel.MILLI)
                    .options(config -> config.with(NodeOptions.ZONE, "")
                            .with(NodeOptions.PARTITIONS, 128)
                            .with(NodeOptions.MOVES_AT_ONCE, 32))
                    .start();
            cluster.registry().all().forEach(host -> host.disk().faults().preventStalls());
            Registers<Integer, byte[]> originals = cluster.node(0).registers("originals", Codec.int32(), Codec.bytes());
            for (int key = 0; key < 600; key++) {
                originals.putIfAbsent(key, new byte[10_000]);
            }
            SimulatedHost joiner = cluster.registry().unused().get(0);
            cluster.network().slow(cluster.hosts(), List.of(joiner), 80 * Kernel.MILLI);

            joiner.putInService(cluster.joiningConfig(joiner.index(), cluster.hosts(), Optional.empty()));
            joiner.startIfDown();
            world.await("the node has joined", joiner::isReady);
            long joinedAt = world.now();
            world.await(
                    "the slots have moved",
                    () -> cluster.registry()
                            .newestState()
                            .orElseThrow()
                            .layout()
                            .target()
                            .isEmpty());

            assertThat(Duration.ofNanos(world.now() - joinedAt))
                    .as("virtual time")
                    .isLessThan(Duration.ofSeconds(4));
        });
    }
}
