package io.whorl.testkit.simulation.clients;

import io.whorl.api.Outcome;
import io.whorl.core.changes.FollowPort;
import io.whorl.core.changes.Follower;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.message.Failure.GeneralFailure;
import io.whorl.core.message.FollowMessage.FollowQuery;
import io.whorl.core.message.FollowMessage.FollowQuery.FollowMode;
import io.whorl.core.message.FollowMessage.FollowResult;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Lane;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.List;

/**
 * The process of a simulated follower: its lane, and its connection to the cluster. Like a client, it uses one node for
 * as long as that node is up, and gives up on a query after a timeout. Its subscriber is sometimes slow.
 */
final class FollowerProcess implements Lane, FollowPort {
    private static final double SWITCH_PROBABILITY = 0.01;
    private static final double STALL_PROBABILITY = 0.003;
    private static final long MAX_STALL_NANOS = 60 * Kernel.SECOND;
    private static final Failure NO_RESPONSE =
            new GeneralFailure(FailureType.TIMED_OUT, Outcome.UNKNOWN, 0, 1, "no member responded in time");

    private final Kernel kernel;
    private final HostRegistry hosts;
    private final BucketDefinition bucket;
    private final long surveyTimeoutNanos;
    private final SplitMixRandom random;
    private SimulatedHost member;
    private boolean pinned;
    private boolean stalls = true;
    private long stalledUntil;

    FollowerProcess(
            Kernel kernel,
            HostRegistry hosts,
            BucketDefinition bucket,
            long surveyTimeoutNanos,
            SplitMixRandom random) {
        this.kernel = kernel;
        this.hosts = hosts;
        this.bucket = bucket;
        this.surveyTimeoutNanos = surveyTimeoutNanos;
        this.random = random;
    }

    /** Makes the subscriber fast from now on. */
    void stopStalling() {
        stalls = false;
    }

    /** Sends all further queries to this host, for a scripted schedule. They fail while its node is down. */
    void pinTo(SimulatedHost host) {
        member = host;
        pinned = true;
    }

    @Override
    public void send(int partition, FollowQuery query, Callback<FollowResult> callback) {
        if (!pinned && (member == null || !member.isReady() || random.chance(SWITCH_PROBABILITY))) {
            List<SimulatedHost> ready =
                    hosts.all().stream().filter(SimulatedHost::isReady).toList();
            member = ready.isEmpty() ? null : random.pick(ready);
        }
        if (member == null || !member.isReady()) {
            callback.onFailure(NO_RESPONSE);
            return;
        }
        long timeoutNanos = query.mode() == FollowMode.SURVEY ? surveyTimeoutNanos : Follower.QUERY_TIMEOUT_NANOS;
        Callback<FollowResult> first = firstOutcomeOnly(callback);
        schedule(timeoutNanos, () -> first.onFailure(NO_RESPONSE));
        member.node().follow(bucket, partition, query, CoordinatorOptions.of(0, timeoutNanos), first);
    }

    private Callback<FollowResult> firstOutcomeOnly(Callback<FollowResult> callback) {
        return new Callback<>() {
            private boolean done;

            @Override
            public void onSuccess(FollowResult result) {
                if (!done) {
                    done = true;
                    if (stalls && random.chance(STALL_PROBABILITY)) {
                        stalledUntil = kernel.now() + random.between(0, MAX_STALL_NANOS);
                    }
                    callback.onSuccess(result);
                }
            }

            @Override
            public void onFailure(Failure failure) {
                if (!done) {
                    done = true;
                    callback.onFailure(failure);
                }
            }
        };
    }

    @Override
    public boolean offer(Runnable task) {
        execute(task);
        return true;
    }

    @Override
    public void execute(Runnable task) {
        schedule(Math.max(0, stalledUntil - kernel.now()) + random.between(1, Kernel.MILLI), task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        boolean[] cancelled = {false};
        kernel.causedBy(
                Kernel.NO_CAUSE,
                () -> kernel.after(delayNanos, () -> {
                    if (!cancelled[0]) {
                        task.run();
                    }
                }));
        return () -> cancelled[0] = true;
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public long nanoTime() {
        return kernel.now();
    }

    @Override
    public long wallMillis() {
        return kernel.now() / Kernel.MILLI;
    }
}
