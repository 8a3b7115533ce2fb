package io.whorl.examples.cart;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.json.JsonCodec;
import java.util.SortedSet;

/**
 * A shopping cart service that always accepts another item, as in section 1 of the Dynamo paper. One reachable replica
 * is enough for a request, and carts that have diverged are merged.
 */
public final class CartService {
    private final Bucket<String, Cart> carts;

    /** Creates a service that uses the given node. */
    public CartService(Whorl node) {
        this.carts = node.bucket("carts", Codec.utf8(), JsonCodec.of(Cart.class))
                .readQuorum(1)
                .writeQuorum(1)
                .resolvedBy(Cart::merge);
    }

    /** Adds an item to the customer's cart. */
    public void add(String customer, String item) {
        carts.update(customer, cart -> cart.orElse(Cart.EMPTY).with(item));
    }

    /** Returns the items in the customer's cart. */
    public SortedSet<String> items(String customer) {
        return carts.get(customer).orElse(Cart.EMPTY).items();
    }

    /** Deletes the cart as this service currently reads it. An item that is added concurrently is kept. */
    public void checkOut(String customer) {
        carts.delete(customer, carts.fetch(customer).context());
    }
}
