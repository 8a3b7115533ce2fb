package io.whorl.benchmarks.deploy;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * The outcome of a {@link RollingDeployment}.
 *
 * @param succeeded the number of calls that have succeeded during the deployment
 * @param failedInFlight the failed calls that were in flight when a process was killed
 * @param failed the other failed calls of remaining instances and of the client
 */
public record DeploymentReport(
        List<InstanceTimes> replacements,
        long succeeded,
        List<String> failedInFlight,
        List<String> failed,
        List<String> losses) {
    /**
     * One replacement.
     *
     * @param startSeconds from the start of the new JVM until it is ready
     * @param stopSeconds from the signal until the old process has exited
     * @param load the machine's load average afterwards
     */
    public record InstanceTimes(double startSeconds, double stopSeconds, double load) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "ready after %.1f s, stopped after %.1f s, load %.1f",
                    startSeconds,
                    stopSeconds,
                    load);
        }
    }

    /** Returns the summary, followed by every failure and loss. */
    public List<String> lines() {
        InstanceTimes median = new InstanceTimes(
                median(InstanceTimes::startSeconds), median(InstanceTimes::stopSeconds), median(InstanceTimes::load));
        List<String> lines = new ArrayList<>();
        lines.add("median of " + replacements.size() + " replacements: " + median);
        lines.add(succeeded + " calls succeeded, " + failedInFlight.size() + " failed in flight, " + failed.size()
                + " failed otherwise; " + losses.size() + " losses");
        failedInFlight.forEach(call -> lines.add("in flight: " + call));
        failed.forEach(call -> lines.add("failed: " + call));
        losses.forEach(loss -> lines.add("lost: " + loss));
        return lines;
    }

    private double median(Function<InstanceTimes, Double> figure) {
        return replacements.stream().map(figure).sorted().toList().get(replacements.size() / 2);
    }
}
