package io.whorl.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Durability;
import io.whorl.api.Quorums;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The application that writes to the source of a mirror, and remembers what it has asked for. An order is written once,
 * and may be deleted later. A few carts in the same bucket are written concurrently, and so have siblings.
 *
 * <p>Each value starts with the id of the bucket to which it was written.
 */
final class MirroredShop {
    static final String ORDERS = "orders";
    static final String VISITS = "visits";

    /** No random change deletes these orders. They are enough for the members to notice the loss of any partition. */
    private static final int PERMANENT_ORDERS = 40;

    private static final int CARTS = 3;
    private static final int COUNTERS = 4;

    private final BucketOptions orderOptions;
    private final BucketOptions visitOptions = durable().counters().build();
    private final List<String> acknowledged = new ArrayList<>();
    private final Set<String> cancelled = new HashSet<>();
    private int sequence;

    MirroredShop(BucketOptions orderOptions) {
        this.orderOptions = orderOptions;
    }

    /** Returns the options of a bucket whose acknowledged writes no random fault undoes or hides. */
    static BucketOptions.Builder durable() {
        return BucketOptions.builder().durability(Durability.FSYNC).quorums(Quorums.STRICT);
    }

    /** Creates the buckets, and writes the permanent orders. */
    void open(BucketOperations source) {
        createMissingBuckets(source);
        placeOrders(source, PERMANENT_ORDERS);
        countVisit(source);
    }

    void placeOrders(BucketOperations node, int count) {
        for (int i = 0; i < count; i++) {
            placeOrder(node);
        }
    }

    /** Adds to a counter that is never deleted. */
    void countVisit(BucketOperations node) {
        visits(node).add("home", 1);
    }

    void createMissingBuckets(BucketOperations source) {
        if (!source.buckets().containsKey(VISITS)) {
            source.createBucket(VISITS, visitOptions);
        }
        if (!source.buckets().containsKey(ORDERS)) {
            source.createBucket(ORDERS, orderOptions);
        }
    }

    /** Makes one random change through a node. */
    void change(BucketOperations node, SplitMixRandom random) {
        createMissingBuckets(node);
        int choice = random.below(20);
        if (choice < 8 || acknowledged.size() == PERMANENT_ORDERS) {
            placeOrder(node);
        } else if (choice < 13) {
            cancel(node, random.pick(acknowledged.subList(PERMANENT_ORDERS, acknowledged.size())));
        } else if (choice < 16) {
            changeCart(node, "cart-" + random.below(CARTS), random.chance(0.3));
        } else if (choice < 19) {
            visits(node).add("page-" + random.below(COUNTERS), 1 + random.below(9));
        } else {
            visits(node).delete("page-" + random.below(COUNTERS));
        }
    }

    void cancel(BucketOperations node, String order) {
        cancelled.add(order);
        orders(node).delete(order);
    }

    private void placeOrder(BucketOperations node) {
        String key = "order-" + sequence;
        orders(node).put(key, nextValue(node.bucketIds().get(ORDERS)));
        acknowledged.add(key);
    }

    private void changeCart(BucketOperations node, String key, boolean addsSibling) {
        Bucket<String, String> orders = orders(node);
        String bucketId = node.bucketIds().get(ORDERS);
        CausalContext context = orders.fetch(key).context();
        orders.put(key, nextValue(bucketId), context);
        if (addsSibling) {
            orders.put(key, nextValue(bucketId), context);
        }
    }

    private String nextValue(String bucketId) {
        return bucketId + " " + sequence++;
    }

    /** Returns true if the value was written to the bucket with this id. */
    static boolean isOfBucket(String value, String bucketId) {
        return value.startsWith(bucketId + " ");
    }

    /** Returns the orders whose puts were acknowledged, oldest first. The list grows. */
    List<String> acknowledgedOrders() {
        return acknowledged;
    }

    /** Returns true if a delete of the order was sent, whatever its outcome. */
    boolean isCancelled(String order) {
        return cancelled.contains(order);
    }

    static Bucket<String, String> orders(BucketOperations cluster) {
        return cluster.bucket(ORDERS, Codec.utf8(), Codec.utf8());
    }

    static Counters<String> visits(BucketOperations cluster) {
        return cluster.counters(VISITS, Codec.utf8());
    }

    /** Returns the siblings of each order and cart, sorted. */
    static SortedMap<String, List<String>> readOrders(BucketOperations cluster) {
        SortedMap<String, List<String>> orders = new TreeMap<>();
        if (cluster.buckets().containsKey(ORDERS)) {
            orders(cluster).scanVersions().stream()
                    .forEach(entry -> orders.put(
                            entry.getKey(),
                            entry.getValue().values().stream().sorted().toList()));
        }
        return orders;
    }

    /** Returns the values of both buckets by key. */
    static SortedMap<String, Object> readAll(BucketOperations cluster) {
        SortedMap<String, Object> all = new TreeMap<>(readOrders(cluster));
        if (cluster.buckets().containsKey(VISITS)) {
            for (Map.Entry<String, Long> total : visits(cluster).scan().stream().toList()) {
                all.put(total.getKey(), total.getValue());
            }
        }
        return all;
    }
}
