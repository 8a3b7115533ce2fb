package io.whorl.examples.cart;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Versioned;
import io.whorl.json.JsonCodec;
import io.whorl.testkit.TestCluster;
import java.io.PrintStream;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Runs the shopping cart of the Dynamo paper on five nodes, with a network partition that separates two nodes from the
 * other three.
 *
 * <p>Both sides accept changes to the same cart, because fallback nodes take the place of the replica nodes that a side
 * cannot reach (sloppy quorum, section 4.6 of the paper). After the partition heals, both versions of the cart exist as
 * siblings until a client that has read both writes a merged version.
 */
public final class ShoppingCart {
    private static final List<String> CATALOGUE = List.of("book", "chalk", "lamp", "pen");

    private final PrintStream out;
    private final TestCluster cluster;

    private ShoppingCart(PrintStream out, TestCluster cluster) {
        this.out = out;
        this.cluster = cluster;
    }

    /**
     * Runs the example.
     *
     * @param arguments ignored
     */
    public static void main(String[] arguments) {
        run(System.out);
    }

    /** Runs the example and prints each step to {@code out}. */
    static void run(PrintStream out) {
        // Use two zones, so that each side of the network partition has a replica of every cart.
        try (TestCluster cluster = TestCluster.builder(5)
                .zones("left", "left", "right", "right", "right")
                .start()) {
            ShoppingCart example = new ShoppingCart(out, cluster);
            example.oneValuePerCart();
            example.checkOut();
            example.oneKeyPerItem();
        }
    }

    /** Shows the paper's design: the whole cart is one value, and siblings are merged into their union. */
    private void oneValuePerCart() {
        out.println("1. The whole cart is one value");
        Bucket<String, Cart> left = carts(cluster.node(0));
        Bucket<String, Cart> right = carts(cluster.node(4));
        left.update("alice", cart -> cart.orElse(Cart.EMPTY).with("book").with("lamp"));
        cluster.awaitConvergence();
        print("alice's cart, on every node", right.get("alice").orElseThrow());

        partitionNetwork();
        left.update("alice", cart -> cart.orElse(Cart.EMPTY).with("pen"));
        print("the left side adds a pen", left.get("alice").orElseThrow());
        right.update("alice", cart -> cart.orElse(Cart.EMPTY).without("lamp").with("chalk"));
        print(
                "the right side removes the lamp and adds chalk",
                right.get("alice").orElseThrow());

        healNetwork();
        Versioned<Cart> siblings = left.fetch("alice");
        print("siblings: neither side saw the other's write", siblings.values());
        print("the resolver merges the siblings on read", left.get("alice").orElseThrow());
        left.update("alice", cart -> cart.orElseThrow());
        cluster.awaitConvergence();
        print(
                "an update replaces both siblings with the merged cart",
                right.fetch("alice").values());
        out.println("   No added item is lost, but the lamp is back: \"deleted items can resurface\" (section 4.4).");
        out.println("   The left cart still contained it, and the resolver cannot know why the right cart does not.");
    }

    /** Shows that a delete with a causal context removes only the versions that the context covers. */
    private void checkOut() {
        out.println("2. Checkout deletes only the version that was read");
        Bucket<String, Cart> left = carts(cluster.node(0));
        Bucket<String, Cart> right = carts(cluster.node(4));
        left.update("bob", cart -> cart.orElse(Cart.EMPTY).with("book"));
        cluster.awaitConvergence();

        partitionNetwork();
        right.update("bob", cart -> cart.orElse(Cart.EMPTY).with("pen"));
        print("the right side adds a pen", right.get("bob").orElseThrow());
        Versioned<Cart> paid = left.fetch("bob");
        left.delete("bob", paid.context());
        print("the left side checks out, using the context it read with", paid.values());

        healNetwork();
        print("the cart with the unpaid pen still exists", right.fetch("bob").values());
        print("the left side reads the same", left.fetch("bob").values());
    }

    /** Shows a design with one key per item. A removed item stays removed, because each delete has its own dot. */
    private void oneKeyPerItem() {
        out.println("3. Each item has its own key");
        Bucket<String, String> left = items(cluster.node(0));
        Bucket<String, String> right = items(cluster.node(4));
        left.put("carol/book", "1");
        left.put("carol/lamp", "1");
        cluster.awaitConvergence();

        partitionNetwork();
        left.put("carol/pen", "1");
        right.delete("carol/lamp", right.fetch("carol/lamp").context());
        right.put("carol/chalk", "1");
        print("the left side adds a pen", cartOf(left, "carol"));
        print("the right side removes the lamp and adds chalk", cartOf(right, "carol"));

        healNetwork();
        print("no siblings, nothing to merge, and the lamp stays removed", cartOf(left, "carol"));
        print("the right side reads the same", cartOf(right, "carol"));
        out.println(
                "   The delete covered the lamp's only write, so it never reappears, however long a node was away.");
        out.println("   If the left side had added the lamp again concurrently, that write would have survived.");
    }

    private static Bucket<String, Cart> carts(Whorl node) {
        return node.bucket("carts", Codec.utf8(), JsonCodec.of(Cart.class)).resolvedBy(Cart::merge);
    }

    private static Bucket<String, String> items(Whorl node) {
        return node.bucket("items", Codec.utf8(), Codec.utf8());
    }

    private static SortedSet<String> cartOf(Bucket<String, String> items, String customer) {
        SortedSet<String> cart = new TreeSet<>(CATALOGUE);
        cart.removeIf(item -> !items.containsKey(customer + "/" + item));
        return cart;
    }

    private void partitionNetwork() {
        cluster.split(Set.of(0, 1), Set.of(2, 3, 4));
        out.println("   -- network partition: nodes 0 and 1 on the left, 2, 3 and 4 on the right --");
    }

    /** Heals the network, and waits until hinted handoff and anti-entropy have made the replicas identical. */
    private void healNetwork() {
        cluster.heal();
        cluster.awaitConvergence();
        out.println("   -- the network heals --");
    }

    private void print(String label, Object cart) {
        out.println("   " + label + ": " + cart);
    }
}
