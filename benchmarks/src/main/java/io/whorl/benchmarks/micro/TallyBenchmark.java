package io.whorl.benchmarks.micro;

import io.whorl.core.quorum.QuorumVerdict;
import io.whorl.core.quorum.ReadTally;
import io.whorl.core.quorum.SlotTally;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures the quorum counting of one request from the first send to the last response, with the same sequence of calls
 * that a coordinator makes.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class TallyBenchmark {
    /** The replication factor N. The quorum is a majority of it. */
    @Param({"3", "5"})
    public int copies;

    private List<NodeId> nodes;
    private List<Slot> slots;
    private int required;

    /** Creates the slots. */
    @Setup
    public void prepare() {
        nodes = new ArrayList<>();
        for (int i = 0; i < copies; i++) {
            nodes.add(BenchmarkData.node(i));
        }
        slots = nodes.stream().map(Slot::stable).toList();
        required = copies / 2 + 1;
    }

    /** Counts a put without failures. */
    @Benchmark
    public void write(Blackhole sink) {
        SlotTally tally = SlotTally.of(required, slots, false);
        for (NodeId node : nodes) {
            tally.ask(node, List.of(node));
        }
        sink.consume(tally.firstUncovered());
        for (NodeId node : nodes) {
            tally.acknowledge(node);
            if (tally.verdict(0) == QuorumVerdict.SATISFIED) {
                sink.consume(tally.reliesOnFallbacks());
                sink.consume(tally.isComplete());
                sink.consume(tally.outstanding());
            }
        }
        sink.consume(tally);
    }

    /** Counts a get without failures. */
    @Benchmark
    public void read(Blackhole sink) {
        ReadTally tally = ReadTally.of(required);
        for (int i = 0; i < required; i++) {
            tally.ask(nodes.get(i), true);
        }
        for (int i = 0; i < required; i++) {
            tally.respond(nodes.get(i), true);
            sink.consume(tally.verdict());
        }
        sink.consume(tally);
    }
}
