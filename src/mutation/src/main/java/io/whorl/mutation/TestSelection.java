package io.whorl.mutation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.pitest.classpath.CodeSource;
import org.pitest.coverage.BlockLocation;
import org.pitest.coverage.CoverageData;
import org.pitest.coverage.CoverageDatabase;
import org.pitest.coverage.TestInfo;
import org.pitest.mutationtest.build.DefaultTestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiserFactory;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.testapi.Description;

/**
 * Selects the tests of a mutant. Hundreds of tests can run through a guard, but only those that take its rare branch
 * notice its removal. So the tests of the rarest nearby code come first, and the list ends at a time limit.
 */
public final class TestSelection implements TestPrioritiserFactory {
    private static final int NEARBY_BLOCKS = 20;
    private static final Map<MutationDetails, Integer> COVERING_TESTS = new ConcurrentHashMap<>();

    static int coveringTests(MutationDetails mutant) {
        return COVERING_TESTS.getOrDefault(mutant, 0);
    }

    @Override
    public TestPrioritiser makeTestPrioritiser(Properties properties, CodeSource code, CoverageDatabase coverage) {
        List<String> failing = coverage instanceof CoverageData data
                ? data.getFailingTestDescriptions().stream()
                        .map(Description::getQualifiedName)
                        .toList()
                : List.of();
        failing.forEach(test -> System.out.println("Ignoring " + test + ", which fails without a mutant."));
        return mutant -> {
            List<TestInfo> tests = new ArrayList<>(new DefaultTestPrioritiser(coverage).assignTests(mutant));
            tests.removeIf(test -> failing.contains(test.getName()));
            COVERING_TESTS.put(mutant, tests.size());
            tests.sort(mostPromisingFirst(mutant, coverage));
            return withinTimeLimit(tests);
        };
    }

    private static Comparator<TestInfo> mostPromisingFirst(MutationDetails mutant, CoverageDatabase coverage) {
        Map<TestInfo, Long> testsOfRarestBlock = new HashMap<>();
        for (int offset = 0; offset < NEARBY_BLOCKS; offset++) {
            Collection<TestInfo> tests = coverage.getTestsForBlockLocation(new BlockLocation(
                    mutant.getId().getLocation(), mutant.getBlocks().get(0) + offset));
            tests.forEach(test -> testsOfRarestBlock.merge(test, (long) tests.size(), Math::min));
        }
        String ownTests = ChangedLines.topLevelClass(mutant) + "Test.";
        return Comparator.comparing((TestInfo test) -> !test.getName().startsWith(ownTests))
                .thenComparingLong(test -> testsOfRarestBlock.getOrDefault(test, 1L) * (test.getTime() + 10));
    }

    private static List<TestInfo> withinTimeLimit(List<TestInfo> tests) {
        double remainingMillis = 1000 * Double.parseDouble(System.getProperty("secondsPerMutant"));
        int count = 0;
        while (count < tests.size() && remainingMillis > 0) {
            remainingMillis -= tests.get(count++).getTime();
        }
        return tests.subList(0, count);
    }

    @Override
    public String description() {
        return "Runs the most promising tests of a mutant";
    }
}
