package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.HostRegistry;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Checks guarantee O2 while random faults go on. Of two updates or ordered adds of a key, one must build on the other,
 * unless a node has crashed or was silent while they ran, or between them.
 */
final class OrderBetweenFaults {
    private final World world;
    private final HostRegistry hosts;

    /** The acknowledged calls since the last such fault. */
    private final List<OrderedCall> calls = new ArrayList<>();

    private record OrderedCall(long key, long startedAt, BitSet added, BitSet result) {}

    OrderBetweenFaults(World world, HostRegistry hosts) {
        this.world = world;
        this.hosts = hosts;
    }

    /** Checks a call that has added an item to a key, and has returned all items that the key then had. */
    void onAcknowledged(long key, long startedAt, BitSet added, BitSet result) {
        if (hosts.mayHaveHadSilenceSince(startedAt)) {
            return;
        }
        calls.removeIf(earlier -> hosts.mayHaveHadSilenceSince(earlier.startedAt));
        OrderedCall call = new OrderedCall(key, startedAt, added, result);
        for (OrderedCall earlier : calls) {
            if (earlier.key == key && !result.intersects(earlier.added) && !earlier.result.intersects(added)) {
                world.fail(
                        Checker.NOT_LINEARIZABLE,
                        "no node was silent, but " + earlier + " and " + call + " are concurrent");
            }
        }
        calls.add(call);
    }
}
