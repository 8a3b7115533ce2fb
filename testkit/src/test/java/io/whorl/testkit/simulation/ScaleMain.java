package io.whorl.testkit.simulation;

import io.whorl.core.ring.state.codec.ClusterStateCodec;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.TrafficStats;
import io.whorl.testkit.simulation.world.TrafficStats.TrafficCategory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Prints the tables of {@code benchmarks/README.md}, "Large clusters". The arguments are the table's name, followed by
 * the cluster sizes.
 */
final class ScaleMain {
    private static final long WINDOW_NANOS = 60 * Kernel.SECOND;
    private static final long PAUSE_NANOS = 3 * Kernel.SECOND;
    private static final int REPETITIONS = 7;

    private ScaleMain() {}

    public static void main(String[] arguments) {
        List<Integer> sizes = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            sizes.add(Integer.parseInt(arguments[i]));
        }
        switch (arguments[0]) {
            case "clusters" -> printClusterTables(sizes);
            case "gossip" -> printGossipTable(sizes);
            case "epochs" -> printEpochTable(sizes);
            default ->
                throw new IllegalArgumentException("table must be clusters, gossip or epochs, but was " + arguments[0]);
        }
    }

    private static void printClusterTables(List<Integer> sizes) {
        List<String> joins = new ArrayList<>();
        printHeader(
                "nodes",
                "idle B/s",
                "idle messages/s",
                "commit ms",
                "propagation ms",
                "states",
                "kB of states",
                "seconds of CPU");
        for (int nodes : sizes) {
            long startNanos = ClusterStateBenchmark.cpuNanos();
            ClusterTrafficBenchmark benchmark = new ClusterTrafficBenchmark(1, nodes);
            TrafficStats idle = benchmark.measureIdle(WINDOW_NANOS);
            double nodeSeconds = (double) WINDOW_NANOS / Kernel.SECOND * nodes;
            List<ClusterTrafficBenchmark.StatePropagation> propagations = new ArrayList<>();
            for (int i = 0; i < REPETITIONS; i++) {
                propagations.add(benchmark.measurePropagation());
                benchmark.measureIdle(PAUSE_NANOS);
            }
            ClusterTrafficBenchmark.JoinCost join = benchmark.measureJoin();
            printRow(
                    nodes,
                    idle.bytes() / nodeSeconds,
                    idle.messages() / nodeSeconds,
                    median(propagations, ClusterTrafficBenchmark.StatePropagation::commitNanos) / 1e6,
                    median(propagations, ClusterTrafficBenchmark.StatePropagation::propagationNanos) / 1e6,
                    median(propagations, ClusterTrafficBenchmark.StatePropagation::messages),
                    median(propagations, ClusterTrafficBenchmark.StatePropagation::bytes) / 1e3,
                    (ClusterStateBenchmark.cpuNanos() - startNanos) / 1e9);
            joins.add(joinRow(nodes, join));
        }
        printHeader(
                "nodes",
                "slots",
                "epochs",
                "s",
                "states",
                "MB of states",
                "agreement messages",
                "MB of agreement",
                "move messages",
                "kB of moves",
                "MB/s per node");
        joins.forEach(ScaleMain::print);
    }

    private static String joinRow(int nodes, ClusterTrafficBenchmark.JoinCost join) {
        TrafficStats sent = join.sent();
        return line(
                nodes + " + 1",
                join.slots(),
                join.epochs(),
                join.nanos() / 1e9,
                sent.messages(TrafficCategory.STATES),
                sent.bytes(TrafficCategory.STATES) / 1e6,
                sent.messages(TrafficCategory.AGREEMENT),
                sent.bytes(TrafficCategory.AGREEMENT) / 1e6,
                sent.messages(TrafficCategory.MOVES),
                sent.bytes(TrafficCategory.MOVES) / 1e3,
                sent.bytes() * 1e3 / join.nanos() / (nodes + 1));
    }

    private static void printGossipTable(List<Integer> sizes) {
        printHeader(
                "members",
                "idle B/s",
                "propagation ms",
                "states",
                "kB of states",
                "failure detection s",
                "B/s during detection",
                "messages/s during detection",
                "propagation ms with a silent member",
                "seconds of CPU");
        for (int nodes : sizes) {
            long startNanos = ClusterStateBenchmark.cpuNanos();
            GossipModel model = new GossipModel(1, nodes, ClusterTrafficBenchmark.PARTITIONS);
            TrafficStats idle = model.measureIdle(WINDOW_NANOS);
            List<GossipModel.PropagationCost> propagations = new ArrayList<>();
            for (int i = 0; i < REPETITIONS; i++) {
                propagations.add(model.measurePropagation());
                model.measureIdle(PAUSE_NANOS);
            }
            GossipModel.PropagationCost death = model.measureFailureDetection();
            double nodeSeconds = death.nanos() / 1e9 * nodes;
            model.silenceFirstMember();
            GossipModel.PropagationCost withSilentMember = model.measurePropagation();
            printRow(
                    nodes,
                    idle.bytes() * 1e9 / WINDOW_NANOS / nodes,
                    median(propagations, GossipModel.PropagationCost::nanos) / 1e6,
                    median(propagations, cost -> cost.sent().messages(TrafficCategory.STATES)),
                    median(propagations, cost -> cost.sent().bytes(TrafficCategory.STATES)) / 1e3,
                    death.nanos() / 1e9,
                    death.sent().bytes() / nodeSeconds,
                    death.sent().messages() / nodeSeconds,
                    withSilentMember.nanos() / 1e6,
                    (ClusterStateBenchmark.cpuNanos() - startNanos) / 1e9);
        }
    }

    private static void printEpochTable(List<Integer> sizes) {
        printHeader(
                "members",
                "Q",
                "stable B",
                "moving B",
                "bootstrap ms",
                "plan join ms",
                "begin us",
                "encode us",
                "decode us",
                "slots ns");
        for (int partitions : new int[] {ClusterTrafficBenchmark.PARTITIONS, 16 * ClusterTrafficBenchmark.PARTITIONS}) {
            for (int nodes : sizes) {
                ClusterStateBenchmark benchmark = new ClusterStateBenchmark(1, nodes, partitions, false);
                benchmark.warmUp();
                printRow(
                        nodes,
                        partitions,
                        ClusterStateCodec.encode(benchmark.initialState()).length,
                        ClusterStateCodec.encode(benchmark.movingState()).length,
                        benchmark.timeBootstrap() / 1e6,
                        benchmark.timeJoinPlan() / 1e6,
                        benchmark.timeBeginMoves() / 1e3,
                        benchmark.timeEncode() / 1e3,
                        benchmark.timeDecode() / 1e3,
                        benchmark.timeSlotLookup());
            }
        }
    }

    static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private static <T> long median(List<T> samples, Function<T, Long> value) {
        return median(samples.stream().map(value).toList());
    }

    private static void printHeader(Object... titles) {
        print(line(titles));
        print("|" + "---|".repeat(titles.length));
    }

    private static void printRow(Object... cells) {
        print(line(cells));
    }

    private static String line(Object... cells) {
        StringBuilder line = new StringBuilder("|");
        for (Object cell : cells) {
            line.append(' ')
                    .append(cell instanceof Double number ? formatNumber(number) : cell)
                    .append(" |");
        }
        return line.toString();
    }

    private static String formatNumber(double number) {
        return String.format(Locale.ROOT, number < 10 ? "%.2f" : number < 100 ? "%.1f" : "%.0f", number);
    }

    private static void print(String line) {
        System.out.println(line);
    }
}
