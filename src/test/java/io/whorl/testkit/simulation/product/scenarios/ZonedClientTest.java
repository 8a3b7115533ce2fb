package io.whorl.testkit.simulation.product.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.WriteOptions;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.ChangeMessage.ChangeApplied;
import io.whorl.core.message.ChangeMessage.ChangeRequest;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.NetworkConditions;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three distant zones have one node each. Each has a client. */
class ZonedClientTest {
    private static Bucket<String, String> open(BucketOperations whorl) {
        return whorl.bucket("values", Codec.utf8(), Codec.utf8());
    }

    private static Regions start(World world) throws InterruptedException {
        Regions regions = new Regions(world, 3, 3);
        open(regions.cluster().node(0)).put("key", "old");
        regions.separate();
        world.sleep(Duration.ofMinutes(1));
        return regions;
    }

    private static void runInClient(World world, Regions regions, World.Task task) {
        runInClient(world, regions, 0, task);
    }

    private static void runInClient(World world, Regions regions, int zone, World.Task task) {
        world.home().platform().join(world.spawn(regions.machine(zone).platform(), "caller", task));
    }

    @Test
    void a_handle_and_the_first_local_write_need_no_other_zone_when_the_link_has_just_failed() {
        VirtualTime.run(world -> {
            Regions regions = start(world);
            regions.cutOff(0);
            long start = world.now();

            runInClient(world, regions, () -> open(regions.client(0)).local().put("key", "new"));

            assertThat(world.now() - start).isLessThan(Regions.ROUND_TRIP_NANOS / 2);
        });
    }

    @Test
    void a_new_handle_belongs_to_the_bucket_that_has_replaced_a_dropped_one() {
        VirtualTime.run(world -> {
            Regions regions = start(world);
            runInClient(world, regions, () -> open(regions.client(0)));
            regions.cluster().node(0).dropBucket("values");
            regions.cluster().node(0).createBucket("values", BucketOptions.defaults());

            runInClient(
                    world,
                    regions,
                    () -> assertThat(open(regions.client(0)).get("key")).isEmpty());
        });
    }

    @Test
    void a_member_of_the_zone_stays_preferred_while_a_call_waits_for_a_silent_link() {
        VirtualTime.run(world -> {
            Regions regions = start(world);
            runInClient(world, regions, () -> {
                Bucket<String, String> bucket = open(regions.client(0));
                regions.cutOff(0);
                bucket.async().put("other", "waits");
                world.sleep(Duration.ofMillis(1_100));
                long start = world.now();

                bucket.with(WriteOptions.quorum(1)).put("key", "new");

                assertThat(world.now() - start).isLessThan(Regions.ROUND_TRIP_NANOS / 2);
            });
        });
    }

    @Test
    void a_client_finds_a_bucket_of_which_its_zone_has_not_learned_yet() {
        VirtualTime.run(world -> {
            Regions regions = start(world);
            int zone = withholdStatesFromOneZone(regions);
            BucketOptions options = BucketOptions.builder().replicas(2).build();
            regions.cluster().node((zone + 1) % 3).createBucket("new", options);
            // Creating the bucket again would need a right that the client may lack.
            loseCreations(regions);

            runInClient(
                    world,
                    regions,
                    zone,
                    () -> assertThat(regions.client(zone)
                                    .bucket("new", Codec.utf8(), Codec.utf8())
                                    .options())
                            .isEqualTo(options));
        });
    }

    @Test
    @Tag("slow")
    void a_client_does_not_open_a_bucket_that_it_has_dropped_through_another_zone() {
        VirtualTime.run(world -> {
            Regions regions = start(world);
            int zone = withholdStatesFromOneZone(regions);
            WhorlClient client = (WhorlClient) regions.client(zone);

            runInClient(world, regions, zone, () -> {
                open(client);
                client.node(regions.cluster().node((zone + 1) % 3).nodeId()).dropBucket("values");
                assertThat(open(client).get("key")).isEmpty();
            });
        });
    }

    /** Returns a zone whose node proposes no changes, and learns of them only when it asks the voters. */
    private static int withholdStatesFromOneZone(Regions regions) {
        HostRegistry hosts = regions.cluster().registry();
        SimulatedHost last =
                hosts.hostOf(hosts.newestState().orElseThrow().voters().get(2));
        regions.cluster().network().conditions().lostMessages = (to, message) -> to.equals(last)
                && (message instanceof AgreementMessage || message instanceof ClusterMessage)
                && !(message instanceof ChangeApplied);
        return last.index();
    }

    /** Lets only the no-op through with which a node asks the voters for their state. */
    private static void loseCreations(Regions regions) {
        NetworkConditions conditions = regions.cluster().network().conditions();
        conditions.lostMessages = conditions.lostMessages.or((to, message) ->
                message instanceof ChangeRequest request && !(request.change() instanceof ClusterChange.DropBucket));
    }
}
