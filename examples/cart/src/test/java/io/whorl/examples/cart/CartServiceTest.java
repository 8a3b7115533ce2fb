package io.whorl.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.testkit.TestCluster;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CartServiceTest {
    @RegisterExtension
    static final TestCluster cluster = TestCluster.of(3);

    private CartService serviceA;
    private CartService serviceB;

    @BeforeEach
    void start_services() {
        serviceA = new CartService(cluster.node(0));
        serviceB = new CartService(cluster.node(2));
    }

    @Test
    void an_item_added_on_one_node_is_visible_on_another() {
        serviceA.add("alice", "book");
        cluster.awaitConvergence();

        assertThat(serviceB.items("alice")).containsExactly("book");
    }

    @Test
    void a_network_partition_loses_no_item() {
        serviceA.add("bob", "book");
        cluster.awaitConvergence();

        cluster.split(Set.of(0, 1), Set.of(2));
        serviceA.add("bob", "lamp");
        serviceB.add("bob", "pen");
        assertThat(serviceA.items("bob")).containsExactly("book", "lamp");
        assertThat(serviceB.items("bob")).containsExactly("book", "pen");

        cluster.heal();
        cluster.awaitConvergence();
        assertThat(serviceA.items("bob")).containsExactly("book", "lamp", "pen");
        assertThat(serviceB.items("bob")).containsExactly("book", "lamp", "pen");
    }

    @Test
    void checkout_keeps_an_item_that_was_added_concurrently() {
        serviceA.add("carol", "book");
        cluster.awaitConvergence();

        cluster.split(Set.of(0, 1), Set.of(2));
        serviceB.add("carol", "pen");
        serviceA.checkOut("carol");
        cluster.heal();
        cluster.awaitConvergence();

        assertThat(serviceA.items("carol")).contains("pen");
    }
}
