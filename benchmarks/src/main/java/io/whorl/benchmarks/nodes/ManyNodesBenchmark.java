package io.whorl.benchmarks.nodes;

import io.whorl.benchmarks.sidebyside.report.ReportTable;
import java.io.IOException;

/**
 * Measures {@linkplain PutCost the cost of a put} in clusters of three sizes, and {@linkplain MembershipChurn changes a
 * cluster under load}. All nodes run in this JVM, so that they share compiled code: a small machine could not warm up
 * thirty JVMs. Exits with 1 if a request has failed or a write is lost. See {@link ManyNodesOptions} for the arguments.
 */
public final class ManyNodesBenchmark {
    private ManyNodesBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ManyNodesOptions options;
        try {
            options = ManyNodesOptions.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        System.out.println(ReportTable.machine());
        boolean passed = true;
        if (options.parts().contains("cost")) {
            passed &= new PutCost(options).run();
        }
        if (options.parts().contains("churn")) {
            passed &= MembershipChurn.run(options);
        }
        System.exit(passed ? 0 : 1);
    }
}
