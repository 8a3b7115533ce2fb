package io.whorl.benchmarks.peers.ycsb;

import io.whorl.benchmarks.process.CommandLoop;
import io.whorl.benchmarks.sick.FixedRateCalls;
import io.whorl.benchmarks.sick.FixedRateCalls.TimedCall;
import io.whorl.benchmarks.ycsb.RecordStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * The main class of a store's client process in the {@link SickSuite}. Arguments: the store and its ports. The command {@code
 * start RATE} begins gets and puts, and {@code stop} responds with the p99 of each and the number of failures.
 */
final class SickClientMain {
    private static final byte[] VALUE = new byte[200];

    private RecordStore table;
    private FixedRateCalls<String> load;

    private SickClientMain() {}

    public static void main(String[] arguments) {
        System.setProperty(StoreDeployment.SPECULATION_PROPERTY, "50");
        SickClientMain main = new SickClientMain();
        CommandLoop.run(command -> switch (command.get(0)) {
            case "connect" -> main.connect(YcsbStore.named(arguments[0]), YcsbPorts.parse(arguments[1]));
            case "start" -> main.start(Integer.parseInt(command.get(1)));
            case "stop" -> main.stop();
            default -> throw new IllegalArgumentException("unknown command: " + command);
        });
    }

    private String connect(YcsbStore store, YcsbPorts ports) throws InterruptedException {
        table = store.deployment().connect(ports).apply("sick");
        IntStream.range(0, FixedRateCalls.KEYS).parallel().forEach(key -> table.put("get" + key, VALUE));
        return "loaded";
    }

    private String start(int rate) {
        IntConsumer get = key -> Objects.requireNonNull(table.get("get" + key), "a stored key is absent");
        IntConsumer put = key -> table.put("put" + key, VALUE);
        load = new FixedRateCalls<>(Map.of("get", get, "put", put), rate);
        return "started";
    }

    private String stop() {
        List<TimedCall<String>> calls = load.stop();
        return FixedRateCalls.p99Millis(calls, "get"::equals) + " " + FixedRateCalls.p99Millis(calls, "put"::equals)
                + " " + calls.stream().filter(TimedCall::hasFailed).count();
    }
}
