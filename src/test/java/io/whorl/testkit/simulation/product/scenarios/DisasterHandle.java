package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Registers;
import io.whorl.api.Scan;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.World;
import java.util.List;
import java.util.function.Supplier;

/**
 * A handle that marks whichever bucket it reaches: the only key that it writes is the tag of the bucket for which it was
 * opened. A bucket with any other key has been reached by a foreign handle.
 *
 * @param tag identifies a bucket among all that have existed in a run, in any cluster
 * @param write writes the key
 * @param keys lists the keys of the bucket
 */
record DisasterHandle(String tag, Runnable write, Supplier<List<String>> keys) {
    /** The first two buckets have equal options, so that a call for one is valid in the other. */
    static final List<String> BUCKETS = List.of("accounts", "sessions", "visits", "seats");

    /** Opens one of the {@link #BUCKETS}, and creates it if it does not exist. */
    static DisasterHandle open(BucketOperations whorl, String name, String tag) {
        switch (name) {
            case "visits" -> {
                Counters<String> counters = whorl.counters(name, Codec.utf8());
                return of(tag, () -> counters.add(tag, 1), counters.scan());
            }
            case "seats" -> {
                Registers<String, Long> registers = whorl.registers(name, Codec.utf8(), Codec.int64());
                return of(tag, () -> registers.update(tag, old -> old.orElse(0L) + 1), registers.scan());
            }
            default -> {
                Bucket<String, String> bucket = whorl.bucket(name, Codec.utf8(), Codec.utf8());
                return of(tag, () -> bucket.put(tag, "value"), bucket.scan());
            }
        }
    }

    private static DisasterHandle of(String tag, Runnable write, Scan<String, ?> scan) {
        return new DisasterHandle(tag, write, () -> scan.keys().toList());
    }

    /** Reads the bucket, and fails the run if it has the key of another bucket. */
    void checkKeys(World world) {
        List<String> found = keys.get();
        if (!found.stream().allMatch(tag::equals)) {
            world.fail(Checker.WRONG_BUCKET, "a handle for " + tag + " finds what was written to " + found);
        }
    }
}
