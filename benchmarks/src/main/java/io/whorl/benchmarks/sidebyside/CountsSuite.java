package io.whorl.benchmarks.sidebyside;

import io.whorl.benchmarks.sidebyside.report.CountsTable;
import io.whorl.benchmarks.sidebyside.report.MarkedPage;
import io.whorl.benchmarks.sidebyside.work.Cell;
import io.whorl.benchmarks.sidebyside.work.CellMeasurements;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the counts of Whorl alone: allocation, messages and storage entries per request, and the busiest thread's
 * share. Counts depend much less on the machine than times do, so they need neither turns nor a control.
 *
 * <p>The options are those of {@link SuiteOptions}. The preset {@code check} measures only a put and a get, and exits
 * with 1 if one of them exceeds its {@linkplain AllocationBounds bound}. A busy machine delays the JIT compiler, and
 * code allocates more until it is compiled. A cell that exceeds its bound is therefore measured again, up to
 * {@code --rounds} times in total.
 */
public final class CountsSuite {
    private CountsSuite() {}

    public static void main(String[] arguments) throws IOException {
        SuiteOptions options;
        Contender contender;
        try {
            options = SuiteOptions.parse(arguments);
            contender = onlyContender(options);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        boolean isCheck = options.suite().equals("check");
        Files.createDirectories(options.output());
        Map<Cell, CellMeasurements> results = new LinkedHashMap<>();
        for (List<Cell> block : options.blocks()) {
            try (EngineClient client = EngineClient.startWarm(contender, block, options)) {
                for (Cell cell : block) {
                    results.put(
                            cell,
                            isCheck ? measureUntilWithinBound(client, cell, options) : measure(client, cell, options));
                }
            }
        }
        String table = CountsTable.of(results);
        System.out.println(table);
        if (isCheck) {
            List<String> violations = new ArrayList<>();
            results.forEach((cell, measurements) ->
                    AllocationBounds.violation(cell, measurements).ifPresent(violations::add));
            violations.forEach(System.err::println);
            System.exit(violations.isEmpty() ? 0 : 1);
        } else if (options.write()) {
            new MarkedPage(options.docs().resolveSibling("benchmarks/README.md"), "counts").write(table);
        }
    }

    private static Contender onlyContender(SuiteOptions options) {
        List<Contender> contenders = Contender.of(options, false);
        if (contenders.size() != 1 || !options.cells().stream().allMatch(contenders.get(0)::supports)) {
            throw new IllegalArgumentException(
                    "--engines must name one engine that supports all of " + options.cells());
        }
        return contenders.get(0);
    }

    private static CellMeasurements measure(EngineClient client, Cell cell, SuiteOptions options) throws IOException {
        CellMeasurements sum = client.run(cell, options.ramp(), options.seconds());
        for (int round = 1; round < options.rounds(); round++) {
            sum = sum.plus(client.run(cell, options.ramp(), options.seconds()));
        }
        return sum;
    }

    private static CellMeasurements measureUntilWithinBound(EngineClient client, Cell cell, SuiteOptions options)
            throws IOException {
        CellMeasurements latest = client.run(cell, options.ramp(), options.seconds());
        for (int round = 1;
                round < options.rounds()
                        && AllocationBounds.violation(cell, latest).isPresent();
                round++) {
            latest = client.run(cell, options.ramp(), options.seconds());
        }
        return latest;
    }
}
