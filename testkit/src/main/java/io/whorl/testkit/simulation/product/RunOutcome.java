package io.whorl.testkit.simulation.product;

import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the run of a scenario has shown. {@link io.whorl.testkit.simulation.SimulationResult} explains the components. */
public record RunOutcome(
        String options,
        List<Violation> violations,
        long traceHash,
        long simulatedNanos,
        long requests,
        long acknowledged,
        Map<FaultClass, Long> fired,
        Map<String, Long> probes,
        Optional<Throwable> thrown) {}
