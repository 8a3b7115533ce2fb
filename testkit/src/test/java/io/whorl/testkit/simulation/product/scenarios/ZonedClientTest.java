package io.whorl.testkit.simulation.product.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Three distant zones have one node each. A client in the first zone opens handles. */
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
        world.home().platform().join(world.spawn(regions.machine(0).platform(), "caller", task));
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
    void a_client_finds_a_bucket_of_which_its_zone_has_not_learned_yet() {
        VirtualTime.run(world -> {
            Regions regions = start(world);
            BucketOptions options = BucketOptions.builder().replicas(2).build();
            regions.cluster().node(1).createBucket("new", options);

            runInClient(
                    world,
                    regions,
                    () -> assertThat(regions.client(0)
                                    .bucket("new", Codec.utf8(), Codec.utf8())
                                    .options())
                            .isEqualTo(options));
        });
    }

    @Test
    void a_client_does_not_open_a_bucket_that_it_has_dropped_through_another_zone() {
        VirtualTime.run(world -> {
            Regions regions = start(world);
            WhorlClient client = (WhorlClient) regions.client(0);

            runInClient(world, regions, () -> {
                open(client);
                client.node(regions.cluster().node(1).nodeId()).dropBucket("values");
                assertThat(open(client).get("key")).isEmpty();
            });
        });
    }
}
