package io.whorl.cli.backup;

import io.whorl.WhorlClient;
import io.whorl.api.DurationText;
import io.whorl.api.StartFailedException;
import io.whorl.api.WhorlException;
import io.whorl.backup.BackupException;
import io.whorl.backup.Mirror;
import io.whorl.backup.MirrorStatus;
import io.whorl.backup.MirrorStatus.MirrorState;
import io.whorl.backup.RunningMirror;
import io.whorl.cli.command.ClusterCommand;
import io.whorl.cli.command.CommandFailedException;
import io.whorl.cli.command.ExitCodeHandler;
import io.whorl.cli.command.ExitCodeHandler.CommandRejectedException;
import io.whorl.cli.command.ShellWording;
import io.whorl.cli.command.SpareOptions;
import io.whorl.cli.command.StopSignal;
import io.whorl.cli.command.TimeConverter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a mirror, and prints its status. */
@Command(
        name = "mirror",
        description = "Keeps the buckets of a spare cluster equal to those of this cluster, until you press Ctrl+C. It"
                + " goes one way, leaves out registers and locks, and resumes where the last mirror stopped.",
        footer = {
            "",
            "Examples:",
            "  whorl mirror --to spare-1:7701 --to-cluster spare",
            "  whorl mirror --to-config spare.properties --bucket carts --once"
        })
public final class MirrorCommand extends ClusterCommand {
    private static final long POLL_MILLIS = 250;
    private static final Pattern SOURCE_OPTION = Pattern.compile("(?<![\\w-])--(cluster|tls|members)(?![\\w-])");

    @Mixin
    private SpareOptions spare;

    @Option(names = "--bucket", paramLabel = "NAME", description = "Only this bucket; repeatable. Default: all.")
    private List<String> buckets = List.of();

    @Option(
            names = "--overwrite",
            description = "Take over the named buckets even if they hold other data in the spare, which is removed.")
    private boolean overwrites;

    @Option(names = "--once", description = "Exit as soon as the spare has everything that was written before.")
    private boolean once;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = TimeConverter.Seconds.class,
            description = "How often to print the status. Default: 10s.")
    private Duration interval = Duration.ofSeconds(10);

    private boolean hasStarted;

    /** The JSON output. Public because it is serialized by reflection. */
    public record MirrorOutput(
            String bucket, MirrorState state, long lagMillis, long written, long removed, Optional<String> problem) {}

    @Override
    public Integer call() throws Exception {
        spare.requireGiven();
        if (interval.toSeconds() < 1) {
            throw new IllegalArgumentException(
                    "--interval must be at least 1 second, but was " + DurationText.of(interval));
        }
        return super.call();
    }

    @Override
    protected boolean isMutating() {
        return hasStarted;
    }

    @Override
    protected boolean mayBePartlyApplied(Exception failure) {
        return hasStarted && failure instanceof WhorlException;
    }

    @Override
    protected int run(WhorlClient client) {
        Mirror mirror = overwrites ? Mirror.of(client).overwrite() : Mirror.of(client);
        for (String name : buckets) {
            mirror = mirror.bucket(name);
        }
        try (WhorlClient target = connectToSpare();
                StopSignal signal = StopSignal.install();
                RunningMirror running = mirror.to(target)) {
            hasStarted = true;
            remark("mirroring one way: what others write to these buckets of the spare "
                    + (overwrites ? "is undone until the spare is current" : "can block the mirror"));
            CompletableFuture<Void> current = once
                    ? CompletableFuture.runAsync(() -> running.awaitCurrent(ChronoUnit.FOREVER.getDuration()))
                    : new CompletableFuture<>();
            report(running, signal, current);
            running.status().forEach(this::print);
            if (once) {
                requireCurrent(current);
            }
        }
        return 0;
    }

    /** The library's message knows only one cluster, and its advice would name the options of the source. */
    private WhorlClient connectToSpare() {
        try {
            return spare.connect(givenTimeout().orElse(DEFAULT_TIMEOUT), this);
        } catch (StartFailedException e) {
            throw new CommandFailedException(ExitCodeHandler.UNAVAILABLE, "in the spare, " + withSpareOptions(e));
        } catch (CommandRejectedException e) {
            throw new CommandRejectedException(withSpareOptions(e));
        }
    }

    private static String withSpareOptions(RuntimeException failure) {
        return SOURCE_OPTION.matcher(ShellWording.of(failure.getMessage())).replaceAll("--to-$1");
    }

    /** Prints a bucket's status when its state changes, and at every interval. */
    private void report(RunningMirror running, StopSignal signal, CompletableFuture<Void> current) {
        Map<String, MirrorState> printed = new HashMap<>();
        long printedAt = System.nanoTime();
        while (!signal.isReceived() && !current.isDone()) {
            if (Duration.ofNanos(System.nanoTime() - printedAt).compareTo(interval) >= 0) {
                printedAt = System.nanoTime();
                printed.clear();
            }
            running.status().forEach((name, status) -> {
                if (printed.put(name, status.state()) != status.state()) {
                    print(name, status);
                }
            });
            signal.awaitOr(new CompletableFuture<>().completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    private static void requireCurrent(CompletableFuture<Void> current) {
        if (!current.isDone()) {
            throw new CommandFailedException(
                    ExitCodeHandler.NEEDS_ATTENTION, "stopped before the spare was current; repeat the command");
        }
        Throwable failure = current.handle((result, thrown) -> thrown == null ? null : thrown.getCause())
                .join();
        if (failure instanceof BackupException) {
            throw new CommandFailedException(ExitCodeHandler.NEEDS_ATTENTION, failure.getMessage());
        } else if (failure instanceof RuntimeException other) {
            throw other;
        }
        current.join();
    }

    private void print(String name, MirrorStatus status) {
        Optional<String> problem = status.problem().map(ShellWording::of);
        String text = String.format(
                Locale.ROOT,
                "%s: %s, lag %.1f s, %d written, %d removed%s",
                name,
                status.state().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                status.lag().toMillis() / 1e3,
                status.written(),
                status.removed(),
                problem.map(reason -> ": " + reason).orElse(""));
        print(
                text,
                new MirrorOutput(
                        name, status.state(), status.lag().toMillis(), status.written(), status.removed(), problem));
    }
}
