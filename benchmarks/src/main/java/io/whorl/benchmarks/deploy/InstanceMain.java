package io.whorl.benchmarks.deploy;

import io.whorl.benchmarks.deploy.DeployedStore.InstanceRole;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An application that embeds a store or is its client. It prints {@code ready}, and then the outcome of each of its calls for the
 * {@link CallJournal}. It executes the commands on its standard input, and ends with that input.
 */
final class InstanceMain {
    static final int FILL_VALUE_BYTES = 1 << 16;
    private static final long PAUSE_MILLIS = 500;

    private final DeployedStore store;
    private final String name;
    private volatile boolean isStopping;
    private long round;

    private InstanceMain(DeployedStore store, String name) {
        this.store = store;
        this.name = name;
    }

    /** The arguments are the store's class, followed by the parameters of {@link DeployedStore#start}. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        DeployedStore store =
                (DeployedStore) Class.forName(arguments[0]).getConstructor().newInstance();
        store.start(
                InstanceRole.valueOf(arguments[1]),
                arguments[2],
                Integer.parseInt(arguments[3]),
                Integer.parseInt(arguments[4]),
                Integer.parseInt(arguments[5]),
                Stream.of(arguments).skip(6).findFirst().map(Path::of));
        new InstanceMain(store, arguments[2]).serve();
    }

    private void serve() throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isStopping = true;
            store.stop();
        }));
        System.out.println("ready");
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        load.scheduleWithFixedDelay(this::callEachKind, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            try {
                System.out.println("result " + execute(line.split(" ")));
            } catch (RuntimeException e) {
                System.out.println("error " + e);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private Object execute(String[] command) {
        return switch (command[0]) {
            case "fill" -> {
                byte[] value = new byte[FILL_VALUE_BYTES];
                new SplittableRandom().nextBytes(value);
                yield put(command[1], value);
            }
            case "contains" -> store.contains(command[1]);
            case "update" -> store.update(command[1]);
            case "transact" -> store.transact();
            default -> throw new IllegalArgumentException("unknown command " + command[0]);
        };
    }

    private void callEachKind() {
        call("put", () -> put(name + "-" + round++, new byte[100]));
        call("update", () -> name + " " + store.update(name));
        call("transact", store::transact);
        call("lock", () -> {
            store.lock();
            return name;
        });
    }

    private String put(String key, byte[] value) {
        store.put(key, value);
        return key;
    }

    private void call(String kind, Supplier<Object> call) {
        long begunAt = System.currentTimeMillis();
        try {
            if (!isStopping) {
                System.out.println(kind + " " + call.get());
            }
        } catch (RuntimeException e) {
            if (!isStopping) {
                System.out.println(
                        "failed " + begunAt + " " + System.currentTimeMillis() + " " + kind + " on " + name + ": " + e);
            }
        }
    }
}
