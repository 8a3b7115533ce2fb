package io.whorl.examples.cart;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The immutable contents of a shopping cart.
 *
 * @param items the names of the items
 */
record Cart(SortedSet<String> items) {
    static final Cart EMPTY = new Cart(new TreeSet<>());

    Cart {
        items = Collections.unmodifiableSortedSet(new TreeSet<>(items));
    }

    Cart with(String item) {
        TreeSet<String> updated = new TreeSet<>(items);
        updated.add(item);
        return new Cart(updated);
    }

    Cart without(String item) {
        TreeSet<String> updated = new TreeSet<>(items);
        updated.remove(item);
        return new Cart(updated);
    }

    /**
     * Resolves siblings by returning the union of their items. As in the Dynamo paper, an added item is never lost.
     * However, an item that one side has removed reappears, because the other side's cart still contains it.
     */
    static Cart merge(List<Cart> siblings) {
        TreeSet<String> union = new TreeSet<>();
        siblings.forEach(cart -> union.addAll(cart.items));
        return new Cart(union);
    }

    @Override
    public String toString() {
        return items.toString();
    }
}
