package io.whorl.scenarios;

import io.whorl.BucketOperations;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.World;
import java.util.List;
import java.util.SortedMap;

/**
 * Checks that a spare keeps what a mirror has confirmed. An order is confirmed if it was acknowledged before a call of
 * {@code awaitCurrent} that has succeeded. From then on the spare must have it, whatever happens to the source, until
 * the application deletes it or an operator gives it up.
 */
final class ConfirmedOrdersCheck {
    private final World world;
    private final MirroredShop shop;
    private final String sourceBucketId;

    /** How many of the shop's acknowledged orders are confirmed. */
    private int confirmed;

    private boolean hasSourceLostData;
    private boolean isGivenUp;

    ConfirmedOrdersCheck(World world, MirroredShop shop, String sourceBucketId) {
        this.world = world;
        this.shop = shop;
        this.sourceBucketId = sourceBucketId;
    }

    /** Runs a wait for the mirror, which confirms the earlier orders unless it throws. */
    void confirmBy(Runnable awaitCurrent) {
        int acknowledged = shop.acknowledgedOrders().size();
        awaitCurrent.run();
        if (!hasSourceLostData) {
            confirmed = Math.max(confirmed, acknowledged);
        }
    }

    /** From now on an acknowledged order may never reach the mirror. */
    void onSourceLosingData() {
        hasSourceLostData = true;
    }

    /** Called before an operator permits that confirmed orders are removed. */
    void onGivingUp() {
        isGivenUp = true;
    }

    /** Returns the confirmed orders that are not among the given ones, although no one has deleted them. */
    List<String> missingIn(SortedMap<String, List<String>> orders) {
        return missingIn(orders, confirmed);
    }

    private List<String> missingIn(SortedMap<String, List<String>> orders, int count) {
        return shop.acknowledgedOrders().subList(0, count).stream()
                .filter(order -> !shop.isCancelled(order) && !orders.containsKey(order))
                .toList();
    }

    /** Reads the spare, and fails the run if it lacks a confirmed order or has a value of another bucket. */
    void verify(BucketOperations spare) {
        int confirmedBeforeRead = confirmed;
        SortedMap<String, List<String>> orders = MirroredShop.readOrders(spare);
        List<String> missing = missingIn(orders, confirmedBeforeRead);
        if (!isGivenUp && !missing.isEmpty()) {
            world.fail(Checker.LOST_WRITE, "the spare lacks confirmed orders that no one has deleted: " + missing);
        }
        orders.forEach((key, values) -> {
            if (!values.stream().allMatch(value -> MirroredShop.isOfBucket(value, sourceBucketId))) {
                world.fail(
                        Checker.WRONG_BUCKET,
                        "the spare of bucket " + sourceBucketId + " has " + values + " for " + key);
            }
        });
    }
}
