package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Changes;
import io.whorl.api.KeyEvent;
import io.whorl.api.Subscription;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Consumers of change streams that are slow, throw, stay away, and resume from their tokens, also after a crash. No key
 * may go back without a {@code Missed} (C3), and each consumer must end with the bucket's state (C1, C4).
 */
public final class StreamScenario implements Scenario {
    private static final long STEP_NANOS = 500 * Kernel.MILLI;
    private static final double ABSENCE_PROBABILITY_PER_STEP = 0.1;
    private static final double BALLAST_STALL_PROBABILITY = 0.4;
    private static final List<Long> MAX_ABSENCE_NANOS = List.of(Kernel.SECOND, 20 * Kernel.SECOND, 120 * Kernel.SECOND);

    /** By the caller's index. A consumer stands for external storage, so it outlives its processes. */
    private final Map<Integer, StreamConsumer> consumers = new HashMap<>();

    private World world;
    private FollowerWorkload workload;

    /** Creates the scenario for one run. */
    public StreamScenario() {}

    @Override
    public void run(World runWorld) throws InterruptedException {
        world = runWorld;
        workload = new FollowerWorkload(world);
        workload.run(caller ->
                consumers.computeIfAbsent(caller.index(), StreamConsumer::new).follow(caller));
    }

    /** @param begunAt the time after which all writes must be delivered */
    private record StoredProgress(String token, StreamCopy copy, long begunAt) {}

    /** Follows the keys with a prefix, with one subscription for each part of a split. */
    private final class StreamConsumer {
        private final String name;
        private final String prefix;
        private final int parts;
        private final boolean startsFromNow;
        private final double stallProbability;
        private final double failureProbability;
        private final Map<Integer, StoredProgress> stored = new HashMap<>();

        StreamConsumer(int index) {
            SplitMixRandom random = world.random("consumer-" + index);
            name = "stream " + index;
            prefix = random.chance(0.2) ? "k1" : "";
            parts = random.chance(0.2) ? 2 : 1;
            startsFromNow = random.chance(0.25);
            stallProbability = random.pick(List.of(0.0, 0.02, 0.1));
            failureProbability = random.pick(List.of(0.0, 0.0, 0.1));
        }

        void follow(Caller caller) throws InterruptedException {
            Changes<String, String> all = FollowerWorkload.open(caller.whorl(), FollowedValues.REJECTING_CODEC)
                    .changes();
            List<Changes<String, String>> split = (prefix.isEmpty() ? all : all.prefix(prefix)).split(parts);
            SplitMixRandom random = caller.random();
            while (!caller.isStopping()) {
                subscribeForAWhile(caller, split);
                if (!caller.isStopping()) {
                    caller.platform().sleep(random.between(1, random.pick(MAX_ABSENCE_NANOS)));
                }
                if (random.chance(0.25)) {
                    stored.clear();
                }
            }
        }

        private void subscribeForAWhile(Caller caller, List<Changes<String, String>> split)
                throws InterruptedException {
            List<PartSubscriber> subscribers = new ArrayList<>();
            List<Subscription> subscriptions = new ArrayList<>();
            try {
                for (Changes<String, String> part : split) {
                    PartSubscriber subscriber = new PartSubscriber(caller, subscribers.size());
                    subscriptions.add(subscriber.subscribe(part));
                    subscribers.add(subscriber);
                }
                workload.register(caller, (key, state) -> differenceFrom(subscribers, key, state));
                do {
                    caller.platform().sleep(STEP_NANOS);
                } while (!caller.isStopping()
                        && !(workload.isFaulty() && caller.random().chance(ABSENCE_PROBABILITY_PER_STEP)));
            } finally {
                workload.register(caller, null);
                subscriptions.forEach(Subscription::close);
            }
        }

        private Optional<String> differenceFrom(List<PartSubscriber> subscribers, String key, List<String> state) {
            List<PartSubscriber> having =
                    subscribers.stream().filter(part -> part.copy.has(key)).toList();
            if (having.size() > (key.startsWith(prefix) ? 1 : 0)) {
                return Optional.of("has it in " + having.size() + " parts with the prefix '" + prefix + "'");
            }
            if (!key.startsWith(prefix) || state.stream().anyMatch(FollowedValues::isUndecodable)) {
                return Optional.empty();
            }
            long begunAt = (having.isEmpty() ? subscribers : having)
                    .stream().mapToLong(part -> part.begunAt).max().orElseThrow();
            return (having.isEmpty() ? subscribers : having).get(0).copy.differenceFrom(key, state, begunAt);
        }

        /** The subscriber of one subscription. */
        private final class PartSubscriber {
            private final Caller caller;
            private final int part;
            private final StoredProgress start;
            private final StreamCopy copy;
            private long begunAt;

            PartSubscriber(Caller caller, int part) {
                this.caller = caller;
                this.part = part;
                this.start = stored.get(part);
                this.copy = start == null
                        ? new StreamCopy(workload.writes())
                        : start.copy().checkpoint();
            }

            Subscription subscribe(Changes<String, String> changes) {
                if (start != null) {
                    begunAt = start.begunAt();
                    return changes.after(start.token()).subscribe(this::onEvent);
                }
                if (!startsFromNow) {
                    return changes.fromBeginning().subscribe(this::onEvent);
                }
                begunAt = Long.MAX_VALUE;
                Subscription subscription = changes.subscribe(this::onEvent);
                begunAt = world.now();
                return subscription;
            }

            private void onEvent(KeyEvent<String, String> event) {
                if (workload.isFaulty() && caller.random().chance(failureProbability)) {
                    throw new IllegalStateException("the scenario rejects an event");
                }
                if (event instanceof KeyEvent.Changed<String, String> changed) {
                    workload.checkWritten(name, changed.key(), changed.now().values());
                    copy.onChanged(changed.key(), changed.now().values())
                            .ifPresent(problem -> world.fail(Checker.FOLLOWER_WENT_BACK, name + " " + problem));
                } else if (event instanceof KeyEvent.Missed<String, String> missed) {
                    copy.onMissed(missed.concerns());
                } else if (event instanceof KeyEvent.Reached<String, String> reached) {
                    stored.put(part, new StoredProgress(reached.token(), copy.checkpoint(), begunAt));
                }
                // A stall between two pages lets writes land behind the cursor of a listing.
                boolean endsPage =
                        event instanceof KeyEvent.Changed<String, String> changed && workload.isBallast(changed.key());
                workload.maybeStall(caller, endsPage ? BALLAST_STALL_PROBABILITY : stallProbability);
            }
        }
    }
}
