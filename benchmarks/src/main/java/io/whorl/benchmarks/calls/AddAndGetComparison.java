package io.whorl.benchmarks.calls;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.benchmarks.many.ManyKeysBenchmark;
import io.whorl.benchmarks.many.PairedComparison;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Compares {@code addAndGet} with an {@code update} that increments a number. The calls use all nodes in turn, and go to
 * one key or are spread over many.
 */
final class AddAndGetComparison implements CallComparison {
    private static final int CALLS = 3_000;
    private static final int CALLERS = 16;
    private static final int MANY_KEYS = 1_000;

    @Override
    public String name() {
        return "addAndGet";
    }

    @Override
    public void run(List<Whorl> nodes, PairedComparison comparison) throws InterruptedException {
        compare(nodes, comparison, CALLERS, 1);
        compare(nodes, comparison, CALLERS, MANY_KEYS);
        compare(nodes, comparison, 1, MANY_KEYS);
    }

    private static void compare(List<Whorl> nodes, PairedComparison comparison, int callers, int keys)
            throws InterruptedException {
        List<Counters<Long>> counters = nodes.stream()
                .map(node -> node.counters("counters", Codec.int64()))
                .toList();
        List<Bucket<Long, Long>> numbers = nodes.stream()
                .map(node -> node.bucket("numbers", Codec.int64(), Codec.int64()))
                .toList();
        List<Integer> calls = IntStream.range(0, CALLS).boxed().toList();
        comparison.compare(
                callers + " callers, " + keys + " keys: addAndGet",
                CALLS,
                () -> ManyKeysBenchmark.runInThreads(
                        callers,
                        calls,
                        call -> counters.get(call % nodes.size()).addAndGet((long) call % keys, 1)),
                "update",
                CALLS,
                () -> ManyKeysBenchmark.runInThreads(
                        callers,
                        calls,
                        call -> numbers.get(call % nodes.size())
                                .update((long) call % keys, number -> number.orElse(0L) + 1)));
    }
}
