package io.whorl.benchmarks.grow;

import io.whorl.benchmarks.process.ResourceUsage;
import io.whorl.benchmarks.traffic.RequestSummary;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Map;

/** Prints each result as soon as it is known, with its ratio to the load or to the requests at rest. */
final class GrowReport {
    private final PrintStream out;
    private double loadMegabytesPerSecond;
    private RequestSummary atRest;

    GrowReport(PrintStream out) {
        this.out = out;
    }

    /** Sets the rate with which all transfers are compared. */
    void compareWithLoad(double megabytesPerSecond) {
        loadMegabytesPerSecond = megabytesPerSecond;
    }

    /** Prints the requests with which all later ones are compared. */
    void rest(RequestSummary requests, Map<String, ResourceUsage> usage) {
        atRest = requests;
        line("%nat rest: %s", requests);
        line("  CPU of all nodes without JIT: %.0f ms/s", total(usage).workMillis() / requests.seconds());
    }

    void transfer(String name, double megabytes, double seconds) {
        double rate = megabytes / seconds;
        line(
                "%n%s: %,.1f MB in %.1f s, %.1f MB/s = %.2f x load",
                name, megabytes, seconds, rate, rate / loadMegabytesPerSecond);
    }

    void requests(RequestSummary requests) {
        line("  %s", requests);
        line(
                "  p50 = %.1f x at rest, p99 = %.1f x at rest",
                requests.p50Millis() / atRest.p50Millis(), requests.p99Millis() / atRest.p99Millis());
    }

    /** Prints what each node has used for each of the MB that a phase has transferred. */
    void costs(Map<String, ResourceUsage> usage, double megabytes) {
        line("  %-8s %12s %18s %12s %19s", "", "CPU ms/MB", "of it compaction", "JIT, extra", "bytes written/byte");
        usage.forEach((node, used) -> cost(node, used, megabytes));
        cost("all", total(usage), megabytes);
    }

    private void cost(String name, ResourceUsage usage, double megabytes) {
        line(
                "  %-8s %12.1f %18.1f %12.1f %19.2f",
                name,
                usage.workMillis() / megabytes,
                usage.compactionMillis() / megabytes,
                usage.compilerMillis() / megabytes,
                usage.writtenBytes() / 1e6 / megabytes);
    }

    static ResourceUsage total(Map<String, ResourceUsage> usage) {
        return usage.values().stream().reduce(ResourceUsage.NONE, ResourceUsage::plus);
    }

    void line(String format, Object... arguments) {
        out.println(String.format(Locale.ROOT, format, arguments));
    }
}
