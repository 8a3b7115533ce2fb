package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.HealthMark;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LossFenceTest {
    private static final ReplicaId FENCED = new ReplicaId(1, 1);
    private static final ReplicaId OTHER = new ReplicaId(1, 0);

    private final LossFence fence = new LossFence();

    @BeforeEach
    void fence_a_replica() {
        fence.add(FENCED, "entries were removed");
    }

    @ParameterizedTest
    @EnumSource(names = {"RECORDS", "DOTS"})
    void only_the_fenced_replica_cannot_read(Space space) {
        fence.check(space, ReplicaKeys.record(OTHER, new byte[1]));

        assertThatThrownBy(() -> fence.check(space, ReplicaKeys.record(FENCED, new byte[1])))
                .hasMessageContaining("entries were removed");
    }

    @Test
    void only_the_own_quarantine_lifts_a_fence() {
        WriteBatch batch = new WriteBatch()
                .add(LossFence.quarantine(OTHER, "noticed"))
                .delete(Space.META, ReplicaKeys.health(FENCED))
                .deleteRange(Space.META, new byte[0], ReplicaKeys.health(FENCED))
                .deleteRange(Space.HINTS, new byte[0], new byte[] {-1});
        ReplicaKeys.erase(new ReplicaId(1, 2), batch);
        fence.onApplied(batch.changes());
        assertThat(fence.replicas()).containsExactly(FENCED);

        fence.onApplied(List.of(LossFence.quarantine(FENCED, "noticed")));
        assertThat(fence.replicas()).isEmpty();
    }

    @Test
    void the_progress_of_an_earlier_salvage_lifts_no_fence() {
        HealthMark start = HealthMark.unreadable("earlier damage");
        WriteBatch batch = new WriteBatch();
        for (HealthMark mark : List.of(start.advanceTo(new byte[1]), start.advanceTo(HealthMark.Stage.DOTS))) {
            batch.put(Space.META, ReplicaKeys.health(FENCED), StoredValueCodec.sealHealth(mark));
        }

        fence.onApplied(batch.changes());

        assertThat(fence.replicas()).containsExactly(FENCED);
    }
}
