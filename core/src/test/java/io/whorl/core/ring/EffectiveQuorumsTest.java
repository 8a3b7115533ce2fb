package io.whorl.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.BucketOptions;
import org.junit.jupiter.api.Test;

class EffectiveQuorumsTest {
    private static final BucketOptions FIVE =
            BucketOptions.builder().replicas(5).readQuorum(2).writeQuorum(4).build();

    @Test
    void a_large_enough_cluster_has_n_slots() {
        assertThat(EffectiveQuorums.of(FIVE, 5)).isEqualTo(new EffectiveQuorums(5, 2, 4));
        assertThat(EffectiveQuorums.of(FIVE, 100)).isEqualTo(new EffectiveQuorums(5, 2, 4));
    }

    @Test
    void a_smaller_cluster_caps_n_r_and_w_at_its_members() {
        assertThat(EffectiveQuorums.of(FIVE, 3)).isEqualTo(new EffectiveQuorums(3, 2, 3));
        assertThat(EffectiveQuorums.of(FIVE, 1)).isEqualTo(new EffectiveQuorums(1, 1, 1));
        assertThat(EffectiveQuorums.of(BucketOptions.defaults(), 2)).isEqualTo(new EffectiveQuorums(2, 2, 2));
    }

    @Test
    void rejects_zero_members_and_unreachable_quorums() {
        assertThatThrownBy(() -> EffectiveQuorums.of(FIVE, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("quorums must be between");
        assertThatThrownBy(() -> new EffectiveQuorums(3, 4, 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("R=4");
        assertThatThrownBy(() -> new EffectiveQuorums(3, 1, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("quorums must be between");
    }
}
