package io.whorl.mutation;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.pitest.mutationtest.ClassMutationResults;
import org.pitest.mutationtest.DetectionStatus;
import org.pitest.mutationtest.ListenerArguments;
import org.pitest.mutationtest.MutationResult;
import org.pitest.mutationtest.MutationResultListener;
import org.pitest.mutationtest.MutationResultListenerFactory;
import org.pitest.mutationtest.engine.MutationDetails;

/**
 * Prints each mutant that no test has killed, as soon as PIT reports it. Unlike PIT's own reports, this one does not
 * count a timeout as a kill. Its state is static, because PIT creates the instances.
 */
public final class SurvivorReport implements MutationResultListenerFactory, MutationResultListener {
    static final String NAME = "survivors";

    private static final Map<MutationDetails, DetectionStatus> STATUSES = new ConcurrentHashMap<>();
    private static volatile boolean started;
    private static volatile boolean finished;

    static void expect(List<MutationDetails> mutants) {
        mutants.forEach(mutant -> STATUSES.put(mutant, DetectionStatus.NOT_STARTED));
    }

    /** Prints the counts of each class, including the mutants that the run has not reached. */
    static void finish() {
        finished = true;
        if (!started) {
            System.out.println(
                    "No mutant was tested. If the time ran out, raise -Dminutes, or select tests with -Dwith.");
            ChangedLineFilter.CHANGED.classes().forEach(name -> System.out.println(name + " NOT_STARTED"));
            return;
        }
        Map<String, Map<DetectionStatus, Integer>> counts = new TreeMap<>();
        STATUSES.forEach((mutant, status) -> {
            for (String row : List.of(ChangedLines.topLevelClass(mutant), "total")) {
                counts.computeIfAbsent(row, absent -> new TreeMap<>()).merge(status, 1, Integer::sum);
            }
        });
        counts.forEach((row, count) -> System.out.println(row + " " + count));
    }

    @Override
    public void handleMutationResult(ClassMutationResults results) {
        results.getMutations().stream()
                .sorted(Comparator.comparingInt(result -> result.getDetails().getLineNumber()))
                .forEach(SurvivorReport::report);
    }

    private static void report(MutationResult result) {
        MutationDetails mutant = result.getDetails();
        STATUSES.put(mutant, result.getStatus());
        if (result.getStatus() != DetectionStatus.KILLED && !finished) {
            System.out.printf(
                    Locale.ROOT,
                    "%s %s:%d %s@%d: %s (%d of %d tests)%n",
                    result.getStatus(),
                    mutant.getFilename(),
                    mutant.getLineNumber(),
                    mutant.getMethod(),
                    mutant.getFirstIndex(),
                    mutant.getDescription(),
                    result.getNumberOfTestsRun(),
                    TestSelection.coveringTests(mutant));
        }
    }

    @Override
    public void runStart() {
        started = true;
        System.out.println("Testing " + STATUSES.size() + " mutants.");
    }

    @Override
    public void runEnd() {}

    @Override
    public MutationResultListener getListener(Properties properties, ListenerArguments arguments) {
        return this;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "Lists the mutants that were not killed";
    }
}
