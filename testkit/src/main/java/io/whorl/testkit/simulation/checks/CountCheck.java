package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.ReplicaId;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Checks guarantee P5 for counts. A count names no writes, so it is checked against bounds: it includes every key that a
 * strict read would have had to find, and no key that a strict read would have had to find absent.
 */
public final class CountCheck {
    private final History history;
    private final RegularityCheck regularity;
    private final ViolationLog violations;

    public CountCheck(History history, RegularityCheck regularity, ViolationLog violations) {
        this.history = history;
        this.regularity = regularity;
        this.violations = violations;
    }

    /**
     * Checks one page of a count.
     *
     * @param range selects the keys that the page covers
     * @param reads one read for each workload key in that range, begun together with the count
     */
    public void onCounted(ReplicaId replica, Predicate<byte[]> range, List<ClientRequest> reads, long counted) {
        long min = 0;
        // The keys of other clients, such as those of batches, have no read and may be present or absent.
        long max = history.replica(replica).keys.values().stream()
                .filter(key -> range.test(key.key) && !replacesAllValues(key, List.of()))
                .filter(key -> reads.stream().noneMatch(read -> Arrays.equals(read.key, key.key)))
                .count();
        for (ClientRequest read : reads) {
            KeyHistory key = history.replica(replica).key(read.key);
            List<WriteEvent> included = read.requiredWrites.stream()
                    .filter(write -> read.isStrict()
                            && !regularity.mayMiss(read, write)
                            && regularity.isGuaranteed(write.request, read))
                    .toList();
            min += included.stream().anyMatch(write -> leavesValue(key, write)) ? 1 : 0;
            max += replacesAllValues(key, included) ? 0 : 1;
        }
        if (counted < min || counted > max) {
            violations.add(
                    Checker.STALE_READ,
                    "a count of replica " + replica + " returned " + counted + ", but the acknowledged writes leave "
                            + min + " to " + max + " keys in its range; it stands for the reads " + reads);
        }
    }

    /** Returns true if a write, and every write that it has not replaced, is a put that never expires. */
    private static boolean leavesValue(KeyHistory key, WriteEvent write) {
        return key.events.stream()
                .filter(event -> !write.seen.get(event.number))
                .allMatch(event -> !event.isDelete() && event.expiry == 0);
    }

    private static boolean replacesAllValues(KeyHistory key, List<WriteEvent> writes) {
        return key.events.stream()
                .filter(event -> !event.isDelete())
                .allMatch(put -> writes.stream().anyMatch(write -> write.seen.get(put.number)));
    }
}
