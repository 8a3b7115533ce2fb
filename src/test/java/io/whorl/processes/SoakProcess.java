package io.whorl.processes;

import io.whorl.MemoryBudget;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A node of {@link SoakTest}, whose application runs the workload on many threads, as a web server would. */
final class SoakProcess {
    static final int BUDGET_MIB = 64;
    static final int STEP_MILLIS = 400;

    private static final int THREADS = 16;

    private SoakProcess() {}

    /** @param arguments the data directory, and a contact point unless this is the first node */
    public static void main(String[] arguments) throws IOException {
        WhorlBuilder builder = Whorl.builder()
                .listen("127.0.0.1", 0)
                .dataDirectory(Path.of(arguments[0]))
                .memory(MemoryBudget.of(BUDGET_MIB << 20))
                .requestTimeout(Duration.ofMinutes(1));
        if (arguments.length > 1) {
            builder.contactPoints(arguments[1]);
        }
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(THREADS);
        try (Whorl node = builder.start()) {
            System.out.println("address " + node.address());
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            commands.readLine(); // the cluster is complete
            node.awaitNextMayStop(Duration.ofMinutes(3));
            SoakWorkload workload = new SoakWorkload(node);
            Future<?> load = threads.scheduleWithFixedDelay(workload::step, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
            System.out.println("running");
            for (String command = commands.readLine();
                    command != null && !load.isDone();
                    command = commands.readLine()) {
                node.status();
                node.metrics();
                System.out.println(command + " " + (command.equals("memory") ? memory() : workload.problems()));
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the live heap and the peak resident size, in MiB. */
    private static String memory() throws IOException {
        System.gc();
        long heap = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        String peak = Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("VmHWM"))
                .findFirst()
                .orElseThrow();
        return (heap >> 20) + " " + (Long.parseLong(peak.replaceAll("\\D", "")) >> 10);
    }
}
