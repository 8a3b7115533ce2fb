package io.whorl.examples.flags;

import io.whorl.api.Difference;
import io.whorl.testkit.TestCluster;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

/**
 * Changes feature flags on one of three instances, and shows that all of them learn of it at once: when a flag is turned
 * on, when it is turned off, and when it expires. The instances report in whatever order their threads run.
 */
public final class Flags {
    private Flags() {}

    /**
     * Runs the example.
     *
     * @param arguments ignored
     */
    public static void main(String[] arguments) {
        run(System.out);
    }

    /** Runs the example and prints each step to {@code out}. */
    static void run(PrintStream out) {
        try (TestCluster cluster = TestCluster.start(3);
                FeatureFlags first = new FeatureFlags(cluster.node(0));
                FeatureFlags second = new FeatureFlags(cluster.node(1));
                FeatureFlags third = new FeatureFlags(cluster.node(2))) {
            List<FeatureFlags> instances = List.of(first, second, third);
            for (int i = 0; i < instances.size(); i++) {
                String name = "  instance " + (i + 1) + ": ";
                instances.get(i).onChange(difference -> out.println(name + describe(difference)));
            }

            out.println("Instance 1 turns on the checkout flag");
            first.rollOut("checkout", 100);
            instances.forEach(FeatureFlags::awaitCurrent);
            out.println("On for Alice: " + isOnForAlice(instances));

            out.println("Instance 2 turns it off");
            second.turnOff("checkout");
            instances.forEach(FeatureFlags::awaitCurrent);
            out.println("On for Alice: " + isOnForAlice(instances));

            out.println("Instance 3 starts a sale of one hour");
            third.turnOnFor("sale", Duration.ofHours(1));
            instances.forEach(FeatureFlags::awaitCurrent);

            out.println("61 minutes pass");
            cluster.advance(Duration.ofMinutes(61));
            instances.forEach(FeatureFlags::awaitCurrent);
        }
    }

    private static List<Boolean> isOnForAlice(List<FeatureFlags> instances) {
        return instances.stream().map(flags -> flags.isOn("checkout", "alice")).toList();
    }

    private static String describe(Difference<String, Integer> difference) {
        return difference.key() + " goes from " + difference.before().orElse(0) + "% to "
                + difference.after().orElse(0) + "%" + (difference.expired() ? ", because it has expired" : "");
    }
}
