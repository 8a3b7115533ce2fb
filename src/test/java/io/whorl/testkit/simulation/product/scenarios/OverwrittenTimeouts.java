package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.WhorlException;
import io.whorl.api.WriteOptions;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks guarantee O1 from outside. A caller overwrites each key whose put or delete has timed out, and that value must
 * stay. The timeout is shorter than most pauses and delays.
 */
final class OverwrittenTimeouts {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long MEAN_PAUSE_NANOS = 200 * Kernel.MILLI;
    private static final String NEWER = "newer";

    private final List<Long> overwritten = new ArrayList<>();
    private long nextKey;

    /** Opens the bucket, and creates it if it does not exist. */
    static Bucket<Long, String> open(BucketOperations whorl) {
        return whorl.bucket("timeouts", Codec.int64(), Codec.utf8());
    }

    void call(Caller caller) throws InterruptedException {
        Bucket<Long, String> bucket =
                open(caller.whorl()).with(WriteOptions.defaults().timeout(TIMEOUT));
        while (!caller.isStopping()) {
            long key = nextKey++;
            Runnable write = caller.random().chance(0.5) ? () -> bucket.put(key, "late") : () -> bucket.delete(key);
            if (failureOf(write) instanceof RequestTimedOutException
                    && failureOf(() -> bucket.put(key, NEWER)) == null) {
                overwritten.add(key);
            }
            caller.platform().sleep(1 + caller.random().exponential(MEAN_PAUSE_NANOS));
        }
    }

    /** Returns null if the write succeeds. */
    private static WhorlException failureOf(Runnable write) {
        try {
            write.run();
            return null;
        } catch (WhorlException e) {
            return e;
        }
    }

    /** Reads the keys from a cluster that has settled. */
    void check(World world, BucketOperations whorl) {
        Bucket<Long, String> bucket = open(whorl);
        for (long key : overwritten) {
            List<String> values = bucket.fetch(key).values();
            if (!values.contains(NEWER)) {
                world.fail(
                        Checker.LATE_WRITE,
                        "key " + key + " was overwritten after a write had timed out, but has the values " + values);
            }
        }
    }
}
