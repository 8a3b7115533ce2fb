package io.whorl.benchmarks.sidebyside;

import io.whorl.benchmarks.sidebyside.contender.EngineRegistry;
import io.whorl.benchmarks.sidebyside.engine.EngineKind;
import io.whorl.benchmarks.sidebyside.report.SideBySideResults;
import io.whorl.benchmarks.sidebyside.work.Cell;
import java.util.ArrayList;
import java.util.List;

/**
 * One JVM that takes turns.
 *
 * @param label its name in the report
 * @param kind the engine that it runs
 * @param classPath the class path of its JVM
 */
record Contender(String label, EngineKind kind, String classPath) {
    private static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

    /** Returns the contenders of a run. A baseline is a further JVM with the first engine, from another build. */
    static List<Contender> of(SuiteOptions options, boolean withControl) {
        List<Contender> contenders = of(options.engines(), withControl);
        options.baseline()
                .ifPresent(build -> contenders.add(
                        1,
                        new Contender(
                                "baseline", contenders.get(0).kind(), BaselineClassPath.of(build, OWN_CLASS_PATH))));
        return contenders;
    }

    /** Returns a contender for each engine, and if requested, the control: a second JVM with the first engine. */
    static List<Contender> of(List<String> engines, boolean withControl) {
        List<Contender> contenders = new ArrayList<>();
        engines.forEach(name -> contenders.add(new Contender(name, EngineRegistry.named(name), OWN_CLASS_PATH)));
        if (withControl) {
            contenders.add(
                    new Contender(SideBySideResults.CONTROL, contenders.get(0).kind(), OWN_CLASS_PATH));
        }
        return contenders;
    }

    boolean supports(Cell cell) {
        return cell.name().matches(kind.cells());
    }
}
