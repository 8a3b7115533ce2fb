package io.whorl.testkit.simulation.product;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;

/**
 * A script that starts clusters and callers, lets faults happen, and judges what the callers saw. Scenarios are
 * {@linkplain ServiceLoader services}. Every run gets a new instance.
 */
public interface Scenario {
    /**
     * Runs the script on a simulated thread whose process has no faults. Whatever this method throws fails the run.
     *
     * @throws InterruptedException if a caller has interrupted the thread
     */
    void run(World world) throws InterruptedException;

    /** Returns the name that selects this scenario: {@code lock} for the class {@code LockScenario}. */
    default String name() {
        return getClass().getSimpleName().replace("Scenario", "").toLowerCase(Locale.ROOT);
    }

    /** Returns new instances of all scenarios on the class path, ordered by name. */
    static List<Scenario> all() {
        return ServiceLoader.load(Scenario.class).stream()
                .map(ServiceLoader.Provider::get)
                .sorted(Comparator.comparing(Scenario::name))
                .toList();
    }

    /**
     * Returns a new instance of the scenario with the given name.
     *
     * @throws IllegalArgumentException if there is none
     */
    static Scenario named(String name) {
        List<Scenario> all = all();
        if (all.isEmpty()) {
            throw new IllegalArgumentException("the scenario '" + name
                    + "' was requested, but the class path has no scenarios."
                    + " Whorl's own are among its tests: in its sources, run mvn -q -Psimulate -Dscenario=" + name
                    + ". Without this option, the testkit simulates the protocol");
        }
        return all.stream()
                .filter(scenario -> scenario.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("there is no scenario named '" + name + "'; expected one of "
                                + all.stream().map(Scenario::name).toList()));
    }
}
