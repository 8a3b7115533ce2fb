package io.whorl.benchmarks.overload;

import java.util.ArrayList;
import java.util.List;

/**
 * The per-second outcomes of the requests at one rate. A request counts as offered in the second for which it was
 * scheduled, and its outcome counts in the second in which it completed.
 */
final class OverloadPhase {
    private final String name;
    private final RequestSchedule schedule;
    private final List<OutcomeStats> seconds = new ArrayList<>();

    /**
     * Creates a phase.
     *
     * @param seconds how long requests are sent; later completions count toward the last second
     */
    OverloadPhase(String name, RequestSchedule schedule, int seconds) {
        this.name = name;
        this.schedule = schedule;
        for (int i = 0; i < seconds; i++) {
            this.seconds.add(new OutcomeStats());
        }
    }

    String name() {
        return name;
    }

    RequestSchedule schedule() {
        return schedule;
    }

    int seconds() {
        return seconds.size();
    }

    /** Returns the outcomes of the second that contains the given time. */
    OutcomeStats at(long nanos) {
        return second(Math.max(0, Math.min(seconds.size() - 1, schedule.secondOf(nanos))));
    }

    /** Returns the outcomes of the second with the given zero-based index. */
    OutcomeStats second(int index) {
        return seconds.get(index);
    }

    /** Returns the combined outcomes from the given second to the end of the phase. */
    OutcomeStats from(int second) {
        OutcomeStats combined = new OutcomeStats();
        seconds.subList(Math.min(second, seconds.size()), seconds.size()).forEach(combined::add);
        return combined;
    }

    /** Returns the average number of successful requests per second, from the given second on. */
    double acceptedPerSecondFrom(int second) {
        return (double) from(second).acceptedCount() / (seconds.size() - second);
    }
}
