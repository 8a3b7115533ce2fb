package io.whorl.benchmarks.deploy;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The process of an {@link InstanceMain}, as a platform sees it. */
final class InstanceProcess {
    private final String host;
    private final Process process;
    private final PrintStream commands;
    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();

    InstanceProcess(String host, List<String> command, Path log, CallJournal journal) throws IOException {
        this.host = host;
        this.process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        this.commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        Thread reader = new Thread(() -> read(journal, log), "output of " + host);
        reader.setDaemon(true);
        reader.start();
    }

    private void read(CallJournal journal, Path log) {
        try {
            process.inputReader(StandardCharsets.UTF_8).lines().forEach(line -> {
                if (line.matches("ready|(result|error) .*")) {
                    responses.add(line);
                } else {
                    journal.record(line);
                }
            });
        } finally {
            responses.add("error the process has exited; see " + log);
        }
    }

    String host() {
        return host;
    }

    void awaitReady() throws IOException, InterruptedException {
        receive();
    }

    String execute(String command) throws IOException, InterruptedException {
        commands.println(command);
        return receive();
    }

    private String receive() throws IOException, InterruptedException {
        String response = responses.take();
        String text = response.substring(response.indexOf(' ') + 1);
        if (response.startsWith("error")) {
            throw new IOException(host + ": " + text);
        }
        return text;
    }

    /** Sends SIGTERM, and returns true if the process exits within the grace period. */
    boolean terminate(Duration grace) throws InterruptedException {
        // Unlike Process.destroy, the handle leaves the streams open.
        process.toHandle().destroy();
        return process.waitFor(grace.toMillis(), TimeUnit.MILLISECONDS);
    }

    void kill() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
        commands.close();
    }
}
