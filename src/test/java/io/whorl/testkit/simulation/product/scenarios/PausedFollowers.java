package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.BucketOperations;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.KeyEvent;
import io.whorl.api.Subscription;
import io.whorl.backup.Mirror;
import io.whorl.backup.RunningMirror;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * A subscriber and a mirror that are stopped while a {@link DeploymentScenario} replaces the instances. Their bucket keeps its
 * changes, so afterwards both must get every delete that they have missed, without a listing and without an operator.
 */
final class PausedFollowers {
    private static final String BUCKET = "products";
    private static final int KEYS = 24;
    private static final int DELETED_KEYS = KEYS / 2;
    private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(1);

    private final World world;
    private final SimulatedCluster source;
    private final SimulatedCluster spare;
    private String token;

    /** Fills the bucket, lets both followers read it, stops them, and deletes some keys. */
    PausedFollowers(World world, SimulatedCluster source) throws InterruptedException {
        this.world = world;
        this.source = source;
        this.spare = world.cluster("spare")
                .nodes(1)
                .options(config -> config.with(NodeOptions.PARTITIONS, 1))
                .without(List.of(FaultClass.values()))
                .start();
        source.anyNode()
                .createBucket(
                        BUCKET,
                        BucketOptions.builder().keepChanges(Duration.ofDays(7)).build());
        // Every node writes, so the end of any of them leaves an actor to retire.
        for (SimulatedHost host : source.hosts()) {
            IntStream.range(0, KEYS)
                    .forEach(key -> products(source.node(host.index())).put(key, "book"));
        }
        source.settle();
        try (Subscription subscription = products(source.anyNode()).changes().subscribe(event -> {
            if (event instanceof KeyEvent.Reached<Integer, String> reached) {
                token = reached.token();
            }
        })) {
            subscription.awaitCurrent(CATCH_UP_LIMIT);
            world.await("the subscriber has a token", () -> token != null);
        }
        runMirror();
        IntStream.range(0, DELETED_KEYS)
                .forEach(key -> products(source.anyNode()).delete(key));
    }

    /** Lets the source retire actors soon, and gives its logs their usual capacity. */
    static Config configure(Config config) {
        return config.with(NodeOptions.RETIREMENT_THRESHOLD, 1)
                .with(NodeOptions.RETIREMENT_INTERVAL, Duration.ofSeconds(5))
                .with(NodeOptions.DOT_LOG_LIMIT, Config.DEFAULTS.get(NodeOptions.DOT_LOG_LIMIT));
    }

    /** Waits for a retirement, after which every move of the affected replicas needs a stream. A node must have ended. */
    void awaitRetirement() throws InterruptedException {
        world.await(
                "actors are retired",
                () -> source.registry()
                                .newestState()
                                .orElseThrow()
                                .retirement()
                                .retired()
                                .latestNumber()
                        > 0);
    }

    /** Resumes both followers in a settled cluster. */
    void checkFinal() {
        checkSubscriber();
        runMirror();
        List<Integer> mirrored =
                products(spare.anyNode()).scan().keys().sorted().toList();
        if (!mirrored.equals(IntStream.range(DELETED_KEYS, KEYS).boxed().toList())) {
            world.fail(Checker.FOLLOWER_DIVERGED, "after the paused mirror has resumed, the spare has " + mirrored);
        }
    }

    private void checkSubscriber() {
        Set<Integer> deleted = new TreeSet<>();
        AtomicInteger missed = new AtomicInteger();
        try (Subscription subscription = products(source.anyNode())
                .changes()
                .after(token)
                .subscribe(event -> {
                    if (event instanceof KeyEvent.Missed) {
                        missed.incrementAndGet();
                    } else if (event instanceof KeyEvent.Changed<Integer, String> changed
                            && changed.value().isEmpty()) {
                        deleted.add(changed.key());
                    }
                })) {
            subscription.awaitCurrent(CATCH_UP_LIMIT);
        }
        if (missed.get() > 0 || deleted.size() != DELETED_KEYS) {
            world.fail(
                    Checker.FOLLOWER_DIVERGED,
                    "the paused subscriber got " + deleted.size() + " of " + DELETED_KEYS + " deletes and " + missed
                            + " Missed");
        }
    }

    private void runMirror() {
        try (WhorlClient from = world.home().connect(source);
                WhorlClient to = world.home().connect(spare);
                RunningMirror mirror = Mirror.of(from).bucket(BUCKET).to(to)) {
            mirror.awaitCurrent(CATCH_UP_LIMIT);
        }
    }

    private static Bucket<Integer, String> products(BucketOperations whorl) {
        return whorl.bucket(BUCKET, Codec.int32(), Codec.utf8());
    }
}
