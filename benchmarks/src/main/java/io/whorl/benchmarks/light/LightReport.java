package io.whorl.benchmarks.light;

import static io.whorl.benchmarks.light.LightContender.MANY_BUCKETS;
import static io.whorl.benchmarks.light.LightContender.WHORL;

import io.whorl.benchmarks.sidebyside.report.ReportTable;
import io.whorl.benchmarks.sidebyside.report.Statistics;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The medians of the turns, and the medians of the ratios between the turns of one round. */
public final class LightReport {
    private static final List<String> HEADER =
            List.of("load", "store", "requests/s", "p50, us", "CPU, us", "wake-ups", "bytes to disk");
    private static final List<ToDoubleFunction<LightTurn>> FIGURES = List.of(
            LightTurn::perSecond,
            LightTurn::medianMicros,
            LightTurn::cpuMicros,
            LightTurn::wakeUps,
            LightTurn::writtenBytes);

    private final Map<LightLoad, Map<LightContender, List<LightTurn>>> turns = new EnumMap<>(LightLoad.class);

    /** Adds a contender's turn of the next round. */
    public void add(LightLoad load, LightContender contender, LightTurn turn) {
        turns.computeIfAbsent(load, unused -> new EnumMap<>(LightContender.class))
                .computeIfAbsent(contender, unused -> new ArrayList<>())
                .add(turn);
    }

    /** Returns the tables in Markdown. Whorl must have had a turn in every round. */
    public String text() {
        StringBuilder text = new StringBuilder(ReportTable.machine());
        ReportTable figures = new ReportTable(text, "The rate of a node, and the cost of a request", HEADER);
        turns.forEach((load, byContender) ->
                byContender.forEach((contender, rounds) -> figures.addRow(figureRow(load, contender, rounds))));
        ReportTable ratios = new ReportTable(text, "Ratios", HEADER);
        turns.forEach((load, byContender) -> byContender.keySet().stream()
                .filter(other -> other != WHORL)
                .map(other -> other == MANY_BUCKETS ? ratioRow(load, other, WHORL) : ratioRow(load, WHORL, other))
                .forEach(ratios::addRow));
        return text.toString();
    }

    private static List<String> figureRow(LightLoad load, LightContender contender, List<LightTurn> rounds) {
        List<String> row = new ArrayList<>(List.of(load.toString(), contender.toString()));
        FIGURES.forEach(figure -> row.add(median("%,.1f", rounds.stream().map(figure::applyAsDouble))));
        return row;
    }

    private List<String> ratioRow(LightLoad load, LightContender dividend, LightContender divisor) {
        List<LightTurn> dividends = turns.get(load).get(dividend);
        List<LightTurn> divisors = turns.get(load).get(divisor);
        List<String> row = new ArrayList<>(List.of(load.toString(), dividend + " / " + divisor));
        for (ToDoubleFunction<LightTurn> figure : FIGURES) {
            Stream<Double> ratios = IntStream.range(0, dividends.size())
                    .mapToObj(round ->
                            figure.applyAsDouble(dividends.get(round)) / figure.applyAsDouble(divisors.get(round)));
            row.add(median("%.2f", ratios));
        }
        return row;
    }

    private static String median(String format, Stream<Double> values) {
        double median = Statistics.median(values.toList()).orElseThrow();
        return Double.isFinite(median) ? String.format(Locale.ROOT, format, median) : "-";
    }
}
