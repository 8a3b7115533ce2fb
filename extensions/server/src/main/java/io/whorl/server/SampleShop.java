package io.whorl.server;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.Conflicts;
import io.whorl.api.Counters;
import io.whorl.api.Registers;
import io.whorl.api.Sets;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** The sample data of {@code whorl dev}: a tea shop with a bucket of each kind, seen through one node. */
final class SampleShop {
    private static final List<Tea> TEAS = List.of(
            new Tea("assam", "Assam", "black", "India", 790),
            new Tea("ceylon", "Ceylon", "black", "Sri Lanka", 650),
            new Tea("chamomile", "Chamomile", "herbal", "Egypt", 420),
            new Tea("darjeeling", "Darjeeling First Flush", "black", "India", 1_480),
            new Tea("dong-ding", "Dong Ding", "oolong", "Taiwan", 1_650),
            new Tea("genmaicha", "Genmaicha", "green", "Japan", 720),
            new Tea("longjing", "Longjing", "green", "China", 1_390),
            new Tea("matcha", "Matcha", "green", "Japan", 2_400),
            new Tea("rooibos", "Rooibos", "herbal", "South Africa", 480),
            new Tea("sencha", "Sencha", "green", "Japan", 950),
            new Tea("silver-needle", "Silver Needle", "white", "China", 2_150),
            new Tea("tieguanyin", "Tieguanyin", "oolong", "China", 1_240));

    private static final List<String> CUSTOMERS = List.of("alice", "bob", "carol");
    private static final int ORDERS_PER_CUSTOMER = 3;
    /** The visitors have keys of their own, so the traffic never overwrites what the user tries. */
    private static final int GUESTS = 40;

    private record Tea(String id, String name, String kind, String origin, int cents) {
        String toJson() {
            return String.format(
                    Locale.ROOT,
                    "{\"name\":\"%s\",\"kind\":\"%s\",\"origin\":\"%s\",\"price\":%.2f}",
                    name,
                    kind,
                    origin,
                    cents / 100.0);
        }
    }

    private final Bucket<String, String> products;
    private final Bucket<String, String> carts;
    private final Bucket<String, String> sessions;
    private final Counters<String> views;

    /** Opens the buckets that visitors use. {@link #stock} must have created them. */
    SampleShop(Whorl node) {
        products = node.bucket("products", Codec.utf8(), Codec.utf8());
        carts = node.bucket("carts", Codec.utf8(), Codec.utf8());
        sessions = node.bucket("sessions", Codec.utf8(), Codec.utf8());
        views = node.counters("views", Codec.utf8());
    }

    /** Creates and fills the buckets. The node holds one lock until it closes. */
    static void stock(Whorl node) {
        BucketOptions.Builder lastWriteWins = BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS);
        node.createBucket("products", lastWriteWins.build());
        node.createBucket(
                "sessions", lastWriteWins.expireAfter(Duration.ofMinutes(2)).build());
        SampleShop shop = new SampleShop(node);
        Sets<String, String> shelves = node.sets("shelves", Codec.utf8(), Codec.utf8());
        Random random = new Random(1);
        for (Tea tea : TEAS) {
            shop.products.put(tea.id(), tea.toJson());
            shop.views.add(tea.id(), 100 + random.nextInt(900));
            shelves.add(tea.kind(), tea.id());
        }
        shop.fillCarts();
        placeOrders(node, random);
        Registers<String, String> seats = node.registers("tasting-seats", Codec.utf8(), Codec.utf8());
        seats.putIfAbsent("seat-1", "alice");
        seats.putIfAbsent("seat-2", "carol");
        node.locks("jobs").acquire("restock", Duration.ofSeconds(30), Duration.ofSeconds(10));
    }

    private void fillCarts() {
        carts.put("alice", cart("sencha", 2));
        carts.put("carol", cart("rooibos", 1));
        // Two writes with the same context have not seen each other, so both values stay, as siblings.
        CausalContext emptyCart = carts.fetch("bob").context();
        carts.put("bob", cart("assam", 1), emptyCart);
        carts.put("bob", cart("matcha", 1), emptyCart);
    }

    private static void placeOrders(Whorl node, Random random) {
        Bucket<CompositeKey<String, String>, String> orders =
                node.bucket("orders", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.utf8());
        for (String customer : CUSTOMERS) {
            LocalDate day = LocalDate.now(ZoneOffset.UTC);
            for (int i = 0; i < ORDERS_PER_CUSTOMER; i++) {
                day = day.minusDays(1 + random.nextInt(30));
                orders.put(CompositeKey.of(customer, day.toString()), randomCart(random));
            }
        }
    }

    /** Plays one visitor, who looks at a tea and sometimes puts one into a cart. */
    void visit(Random random) {
        String guest = "guest-" + (1 + random.nextInt(GUESTS));
        Tea tea = TEAS.get(random.nextInt(TEAS.size()));
        products.get(tea.id());
        sessions.put(guest, "{\"page\":\"/teas/" + tea.id() + "\"}");
        views.add(tea.id(), 1);
        if (random.nextInt(4) == 0) {
            carts.put(guest, randomCart(random));
        }
    }

    private static String randomCart(Random random) {
        return cart(TEAS.get(random.nextInt(TEAS.size())).id(), 1 + random.nextInt(3));
    }

    private static String cart(String tea, int packs) {
        return "{\"items\":[{\"tea\":\"" + tea + "\",\"packs\":" + packs + "}]}";
    }
}
