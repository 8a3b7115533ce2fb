package io.whorl.core.ring;

import io.whorl.api.BucketOptions;
import io.whorl.api.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Describes in which options a bucket differs from what a caller has requested, for errors and warnings. */
public final class OptionDifferences {
    /**
     * @param isFixed true if the option cannot be changed for an existing bucket
     * @param retention a number that is lower if the option lets a bucket keep less data
     */
    private record ComparedOption(
            String name,
            boolean isFixed,
            Function<BucketOptions, Object> value,
            ToLongFunction<BucketOptions> retention) {
        ComparedOption(String name, boolean isFixed, Function<BucketOptions, Object> value) {
            this(name, isFixed, value, options -> 0);
        }
    }

    private static final List<ComparedOption> OPTIONS = List.of(
            new ComparedOption("replicas", false, BucketOptions::replicas, BucketOptions::replicas),
            new ComparedOption("readQuorum", false, BucketOptions::readQuorum),
            new ComparedOption("writeQuorum", false, BucketOptions::writeQuorum),
            new ComparedOption("conflicts", true, BucketOptions::conflicts),
            new ComparedOption("durability", true, BucketOptions::durability),
            new ComparedOption("quorums", false, BucketOptions::quorums),
            new ComparedOption(
                    "expireAfter",
                    false,
                    options -> options.expireAfter().map(DurationText::of).orElse("never"),
                    options -> options.expireAfter().map(Duration::toMillis).orElse(Long.MAX_VALUE)),
            new ComparedOption("partitionKeys", true, BucketOptions::partitionKeys),
            new ComparedOption("counters", true, BucketOptions::counters),
            new ComparedOption("linearizable", true, BucketOptions::linearizable),
            new ComparedOption(
                    "maxBytes",
                    false,
                    options ->
                            options.maxBytes().isPresent() ? options.maxBytes().getAsLong() : "none",
                    options -> options.maxBytes().orElse(Long.MAX_VALUE)),
            new ComparedOption(
                    "keepChanges",
                    false,
                    options -> options.keepChanges().map(DurationText::of).orElse("none"),
                    options -> options.keepChanges().map(Duration::toMillis).orElse(0L)));

    private OptionDifferences() {}

    /** Returns a text such as {@code replicas is 3, but 5 was requested}; empty if the options are equal. */
    public static String all(BucketOptions current, BucketOptions requested) {
        return describe(OPTIONS, current, requested);
    }

    /** Like {@link #all}, but only for the options that cannot be changed for an existing bucket. */
    public static String fixed(BucketOptions current, BucketOptions requested) {
        return describe(OPTIONS.stream().filter(ComparedOption::isFixed).toList(), current, requested);
    }

    /** Like {@link #all}, but only for the options with which the bucket would keep less data, or keep it for less time. */
    public static String reductions(BucketOptions current, BucketOptions requested) {
        List<ComparedOption> reduced = OPTIONS.stream()
                .filter(option -> option.retention.applyAsLong(requested) < option.retention.applyAsLong(current))
                .toList();
        return describe(reduced, current, requested);
    }

    private static String describe(List<ComparedOption> options, BucketOptions current, BucketOptions requested) {
        return options.stream()
                .filter(option -> !option.value.apply(current).equals(option.value.apply(requested)))
                .map(option -> option.name + " is " + option.value.apply(current) + ", but "
                        + option.value.apply(requested) + " was requested")
                .collect(Collectors.joining("; "));
    }
}
