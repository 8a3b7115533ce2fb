package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Bucket;
import io.whorl.api.Difference;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.View;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.Scenario;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Views of a bucket in which some values expire and some cannot be decoded. The map, an index, and the sum of a slow and
 * failing subscriber's differences must all end equal to the bucket (C5). After {@code awaitCurrent}, a view must have
 * every acknowledged write (C6).
 */
public final class ViewScenario implements Scenario {
    private static final long MEAN_STEP_NANOS = Kernel.SECOND;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(10);
    private static final double REOPEN_PROBABILITY_PER_STEP = 0.1;
    private static final int TERMS = 3;

    private World world;
    private FollowerWorkload workload;

    /** Creates the scenario for one run. */
    public ViewScenario() {}

    @Override
    public void run(World runWorld) throws InterruptedException {
        world = runWorld;
        workload = new FollowerWorkload(world);
        workload.run(this::follow);
    }

    private void follow(Caller caller) throws InterruptedException {
        Bucket<String, String> bucket = FollowerWorkload.open(caller.whorl(), FollowedValues.REJECTING_CODEC);
        while (!caller.isStopping()) {
            try (View<String, String> view = bucket.view()) {
                CheckedView checked = new CheckedView(caller, view);
                workload.register(caller, checked);
                do {
                    caller.platform().sleep(1 + caller.random().exponential(MEAN_STEP_NANOS));
                    if (workload.isFaulty()) {
                        checked.awaitCurrent();
                    }
                } while (!caller.isStopping()
                        && !(workload.isFaulty() && caller.random().chance(REOPEN_PROBABILITY_PER_STEP)));
            } finally {
                workload.register(caller, null);
            }
        }
    }

    private static int termOf(String value) {
        return Math.floorMod(value.hashCode(), TERMS);
    }

    /** One view with its index and its subscriber. */
    private final class CheckedView implements FollowerWorkload.Copy {
        private final Caller caller;
        private final String name;
        private final View<String, String> view;
        private final Function<Integer, Map<String, String>> index;
        private final double stallProbability;
        private final double failureProbability;

        /** The view's first contents, with the differences applied. */
        private final Map<String, String> replayed = new HashMap<>();

        /** The keys that have had a difference. The others may have a former value that the map hides. */
        private final Set<String> reported = new HashSet<>();

        CheckedView(Caller caller, View<String, String> view) {
            this.caller = caller;
            this.name = "view " + caller.index();
            this.view = view;
            this.stallProbability = caller.random().pick(List.of(0.0, 0.02, 0.1));
            this.failureProbability = caller.random().pick(List.of(0.0, 0.1));
            this.index = view.indexedBy(value -> {
                workload.maybeStall(caller, stallProbability / 4);
                return termOf(value);
            });
            replayed.putAll(view.asMap());
            view.subscribe(this::onDifference);
        }

        private void onDifference(Difference<String, String> difference) {
            workload.maybeStall(caller, stallProbability);
            if (workload.isFaulty() && caller.random().chance(failureProbability)) {
                throw new IllegalStateException("the scenario rejects a difference");
            }
            String key = difference.key();
            workload.checkWritten(
                    name, key, FollowedValues.split(difference.after().orElse(null)));
            Optional<String> known = Optional.ofNullable(replayed.remove(key));
            boolean continues = reported.add(key) || known.equals(difference.before());
            if (!continues || difference.before().equals(difference.after())) {
                world.fail(Checker.FOLLOWER_WENT_BACK, name + " reported " + difference + " after " + known);
            }
            difference.after().ifPresent(value -> replayed.put(key, value));
        }

        void awaitCurrent() {
            long calledAt = world.now();
            try {
                view.awaitCurrent(AWAIT_TIMEOUT);
            } catch (RequestTimedOutException e) {
                world.count(false);
                return;
            }
            world.count(true);
            for (String key : workload.keys()) {
                if (workload.isStrict() && !workload.mayBeUndecodable(key)) {
                    List<String> state = FollowedValues.split(view.asMap().get(key));
                    workload.writes()
                            .unseenBy(key, state, write -> write.acknowledgedAt < calledAt)
                            .ifPresent(write -> world.fail(
                                    Checker.STALE_READ,
                                    name + " has " + state + " for key " + key + " after a call of awaitCurrent at "
                                            + calledAt + " ns, in spite of " + write));
                }
            }
        }

        @Override
        public Optional<String> differenceFrom(String key, List<String> state) {
            boolean isLeftOut = state.stream().anyMatch(FollowedValues::isUndecodable);
            String expected = isLeftOut || state.isEmpty() ? null : FollowedValues.join(state);
            if (!Objects.equals(view.asMap().get(key), expected)) {
                return Optional.of("has " + view.asMap().get(key));
            }
            for (int term = 0; term < TERMS; term++) {
                String indexed = index.apply(term).get(key);
                if (!Objects.equals(indexed, expected != null && termOf(expected) == term ? expected : null)) {
                    return Optional.of("has " + indexed + " under the term " + term);
                }
            }
            return isLeftOut || Objects.equals(replayed.get(key), expected)
                    ? Optional.empty()
                    : Optional.of("has reported " + replayed.get(key));
        }
    }
}
