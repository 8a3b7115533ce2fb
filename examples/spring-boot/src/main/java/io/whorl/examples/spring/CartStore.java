package io.whorl.examples.spring;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.json.JsonCodec;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.springframework.stereotype.Component;

/**
 * Stores each visitor's cart as a set of articles. If two instances add articles while they cannot reach each other,
 * the cart contains all of them afterwards.
 */
@Component
class CartStore {
    /** The articles are in the order in which they were added. */
    record Cart(LinkedHashSet<String> articles) {
        Cart() {
            this(new LinkedHashSet<>());
        }
    }

    private final Bucket<String, Cart> carts;

    CartStore(Whorl node) {
        this.carts =
                node.bucket("carts", Codec.utf8(), JsonCodec.of(Cart.class)).resolvedBy(CartStore::merge);
    }

    /**
     * Merges siblings by union, as in the Dynamo paper. A removed article may reappear, but an added one is never lost.
     */
    private static Cart merge(List<Cart> siblings) {
        Cart union = new Cart();
        siblings.forEach(cart -> union.articles().addAll(cart.articles()));
        return union;
    }

    Set<String> get(String visitor) {
        return carts.get(visitor).orElseGet(Cart::new).articles();
    }

    Set<String> add(String visitor, String article) {
        return change(visitor, articles -> articles.add(article));
    }

    Set<String> remove(String visitor, String article) {
        return change(visitor, articles -> articles.remove(article));
    }

    /** Modifies the cart in place, which is safe because each call of an update's function gets its own copy. */
    private Set<String> change(String visitor, Consumer<Set<String>> change) {
        Cart updated = carts.update(visitor, stored -> {
            Cart cart = stored.orElseGet(Cart::new);
            change.accept(cart.articles());
            return cart;
        });
        return updated.articles();
    }

    /** Returns the addresses of the replica nodes of a visitor's cart. */
    List<String> replicaAddresses(String visitor) {
        return carts.holders(visitor).stream().map(replica -> replica.address()).toList();
    }
}
