package io.whorl.core.repair.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.spi.Space;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.TestStorage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoppedReadsTest extends OnePartitionFixture {
    private final TestStorage storage = new TestStorage();
    private StoppedReads stops;

    @BeforeEach
    void stopReads() {
        start(4, BucketOptions.defaults());
        beginLeave();
        restart();
        assertThat(stops.isStopped(state.layout(), 0)).isFalse();
        stops.stop(move());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_stop_survives_a_restart(boolean isDamaged) {
        if (isDamaged) {
            storage.entries(Space.META).firstEntry().getValue()[5] ^= 4;
        }

        restart();

        assertThat(stops.isStopped(state.layout(), 0)).isTrue();
    }

    @Test
    void a_stop_lasts_until_its_move_ends() {
        apply(new ClusterChange.CreateBucket("other", BucketOptions.defaults()));
        stops.onStateAdopted(state.layout(), nodes.get(0).id(), false);
        assertThat(stops.isStopped(state.layout(), 0)).isTrue();

        finishMove();
        stops.onStateAdopted(state.layout(), nodes.get(0).id(), false);
        assertThat(stops.isStopped(state.layout(), 0)).isFalse();
        assertThat(storage.entries(Space.META)).isEmpty();
    }

    private void restart() {
        stops = new StoppedReads(storage, partition -> true, partition -> {});
        stops.onStateAdopted(state.layout(), nodes.get(0).id(), true);
    }
}
