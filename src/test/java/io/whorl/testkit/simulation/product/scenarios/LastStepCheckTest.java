package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Codec;
import io.whorl.testkit.simulation.product.VirtualTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LastStepCheckTest {
    @Test
    @Tag("slow")
    void local_calls_go_on_in_a_zone_whose_only_replica_has_stopped() {
        VirtualTime.run(world -> {
            Regions regions = new Regions(world, 3, 6);
            regions.cluster()
                    .node(0)
                    .bucket("values", Codec.utf8(), Codec.utf8())
                    .local()
                    .put("key", "value");
            regions.separate();

            new LastStepCheck(world, regions, "values").run(0);
        });
    }
}
