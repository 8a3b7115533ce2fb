package io.whorl.docs;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Versioned;
import io.whorl.json.JsonCodec;
import java.time.Duration;
import java.util.List;

/** The example in README.md; {@link ExamplesTest} runs it. */
final class FirstSteps {
    private FirstSteps() {}

    static void run() {
        record Cart(List<String> items) {}

        try (Whorl node = Whorl.builder().clusterName("shop").start()) {
            Bucket<String, Cart> carts =
                    node.bucket("carts", Codec.utf8(), JsonCodec.of(Cart.class)).expireAfter(Duration.ofDays(30));
            carts.put("alice", new Cart(List.of("book")));
            Versioned<Cart> read = carts.fetch("alice"); // the value and its causal context
            carts.put("alice", new Cart(List.of("lamp"))); // a concurrent write
            carts.put("alice", new Cart(List.of("book", "pen")), read.context()); // replaces only what was read
            System.out.println(carts.fetch("alice").values()); // [Cart[items=[book, pen]], Cart[items=[lamp]]]
        }
    }
}
