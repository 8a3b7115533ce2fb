package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whorl.api.ChangeRefusedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command line's {@code LostRegionDrillTest} covers the removal of a zone that is lost. */
@Tag("slow")
class LostZoneTest {
    @Test
    void rejects_a_zone_that_responds_and_one_that_does_not_exist() {
        try (TestCluster cluster =
                TestCluster.builder(2).zones("berlin", "paris").partitions(4).start()) {
            assertThatExceptionOfType(ChangeRefusedException.class)
                    .isThrownBy(() -> cluster.node(0).removeZone("paris"))
                    .withMessageContaining("responds, so it is not lost");
            assertThatExceptionOfType(ChangeRefusedException.class)
                    .isThrownBy(() -> cluster.node(0).removeZone("berlin"))
                    .withMessageContaining("is this node itself");
            assertThatExceptionOfType(ChangeRefusedException.class)
                    .isThrownBy(() -> cluster.node(0).removeZone("rome"))
                    .withMessageContaining("the zones are [berlin, paris]");
        }
    }
}
