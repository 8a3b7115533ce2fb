package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DueQueueTest {

    @Test
    void a_removed_element_is_skipped_and_can_become_due_again() {
        DueQueue<String> queue = new DueQueue<>();
        List.of("a", "b", "c").forEach(queue::add);
        queue.remove("a");
        assertThat(queue.poll()).isEqualTo("b");

        queue.clear();
        queue.add("c");
        assertThat(queue.poll()).isEqualTo("c");
        assertThat(queue.isEmpty()).isTrue();
    }
}
