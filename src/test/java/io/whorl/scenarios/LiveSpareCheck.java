package io.whorl.scenarios;

import io.whorl.BucketOperations;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Changes the spare as an application does after a failover, and checks that no mirror undoes an acknowledged change. */
final class LiveSpareCheck {
    /** More than the shop ever counts in the source. */
    private static final long VISITS_IN_SPARE = 1_000_000;

    private final World world;
    private final MirroredShop shop;
    private final String bucketId;
    private final List<LiveChange> acknowledged = new ArrayList<>();

    /**
     * A change of one key, which no other caller writes. Both actions can be repeated.
     *
     * @param inSource changes the same key in the source, once that is back
     */
    record LiveChange(
            String name,
            Consumer<BucketOperations> inSpare,
            Consumer<BucketOperations> inSource,
            Predicate<BucketOperations> isKept) {}

    LiveSpareCheck(World world, MirroredShop shop, String bucketId) {
        this.world = world;
        this.shop = shop;
        this.bucketId = bucketId;
    }

    /** Returns one change for each bucket, because the first one that a mirror finds would shield the others. */
    List<LiveChange> pickChanges(SplitMixRandom random) {
        String order = shop.acknowledgedOrders().get(1);
        Consumer<BucketOperations> pack = source -> MirroredShop.orders(source).put(order, bucketId + " packed");
        LiveChange ofOrder = random.pick(List.of(
                payment("order-of-spare", source -> {}),
                payment(order, pack),
                payment(order, source -> shop.cancel(source, order)),
                new LiveChange(
                        "the delete of " + order,
                        spare -> shop.cancel(spare, order),
                        pack,
                        spare -> !MirroredShop.orders(spare).containsKey(order))));
        return List.of(
                ofOrder,
                new LiveChange(
                        "the add to a counter",
                        spare -> MirroredShop.visits(spare).add("home", VISITS_IN_SPARE),
                        shop::countVisit,
                        spare -> MirroredShop.visits(spare).get("home") >= VISITS_IN_SPARE));
    }

    private LiveChange payment(String order, Consumer<BucketOperations> inSource) {
        String paid = bucketId + " paid";
        return new LiveChange(
                "the put of " + order,
                spare -> MirroredShop.orders(spare).put(order, paid),
                inSource,
                spare -> MirroredShop.orders(spare).fetch(order).values().contains(paid));
    }

    void onAcknowledged(LiveChange change) {
        acknowledged.add(change);
    }

    void verify(BucketOperations spare) {
        for (LiveChange change : List.copyOf(acknowledged)) {
            if (!change.isKept().test(spare)) {
                world.fail(Checker.LOST_WRITE, "a mirror has undone " + change.name() + " in the live spare");
            }
        }
    }
}
