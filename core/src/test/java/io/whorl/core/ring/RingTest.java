package io.whorl.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RingTest {
    private static final NodeId A = new NodeId(1);
    private static final NodeId B = new NodeId(2);
    private static final NodeId C = new NodeId(3);

    private final Ring ring = new Ring(List.of(List.of(A, B, C), List.of(C, A, B)));

    @Test
    void the_first_n_are_primaries_and_the_rest_are_fallbacks() {
        assertThat(ring.partitions()).isEqualTo(2);
        assertThat(ring.preferenceList(1)).containsExactly(C, A, B);
        assertThat(ring.primaries(1, 2)).containsExactly(C, A);
    }

    @Test
    void all_nodes_are_primaries_if_n_exceeds_the_number_of_nodes() {
        assertThat(ring.primaries(0, 16)).containsExactly(A, B, C);
    }

    @Test
    void the_nodes_are_listed_in_ascending_order() {
        assertThat(ring.nodes()).containsExactly(A, B, C);
    }

    @Test
    void rings_with_equal_preference_lists_are_equal() {
        Ring same = new Ring(List.of(List.of(A, B, C), List.of(C, A, B)));
        assertThat(ring).isEqualTo(same).hasSameHashCodeAs(same).hasToString("Ring[2 partitions]");
        assertThat(ring).isNotEqualTo(new Ring(List.of(List.of(A, B, C), List.of(C, B, A))));
        assertThat(ring).isNotEqualTo(new Ring(List.of(List.of(A, B, C))));
    }

    @Test
    void copies_the_given_lists() {
        List<NodeId> list = new ArrayList<>(List.of(A, B));
        List<List<NodeId>> lists = new ArrayList<>(List.of(list));
        Ring copy = new Ring(lists);
        list.set(0, C);
        lists.clear();
        assertThat(copy.preferenceList(0)).containsExactly(A, B);
        assertThatThrownBy(() -> copy.primaries(0, 1).add(C)).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void rejects_invalid_preference_lists() {
        List<NodeId> tooLong =
                LongStream.rangeClosed(1, 33).mapToObj(NodeId::new).toList();
        assertThatThrownBy(() -> new Ring(List.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("power of two");
        assertThatThrownBy(() -> new Ring(List.of(List.of(A), List.of(A), List.of(A))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("power of two");
        assertThatThrownBy(() -> new Ring(List.of(List.of(A), List.of())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("partition 1");
        assertThatThrownBy(() -> new Ring(List.of(List.of(A, B, A))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("distinct nodes");
        assertThatThrownBy(() -> new Ring(List.of(tooLong)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("distinct nodes");
        assertThat(new Ring(List.of(tooLong.subList(0, 32))).preferenceList(0)).hasSize(32);
    }

    @Test
    void rejects_arguments_out_of_range() {
        assertThatThrownBy(() -> ring.preferenceList(2)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> ring.primaries(-1, 1)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> ring.primaries(0, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("replicas must be");
    }
}
