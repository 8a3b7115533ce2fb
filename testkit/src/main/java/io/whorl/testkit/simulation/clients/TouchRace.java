package io.whorl.testkit.simulation.clients;

import io.whorl.api.Outcome;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.version.Sibling;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.checks.ClientRequest;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Probe;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SimulatedProcess;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Touches of one value that race with a delete, with a put, or only with each other. When all have completed, a strict
 * read checks that the touches have not resurrected the deleted value, hidden the new value, or lost the value that
 * they touched.
 */
final class TouchRace {
    private static final int MAX_TOUCHES = 3;
    private static final long TTL_MILLIS = 3_600_000;
    private static final byte[] OLD = "old".getBytes(StandardCharsets.UTF_8);
    private static final byte[] NEW = "new".getBytes(StandardCharsets.UTF_8);

    private final ScriptedCalls calls;
    private final HostRegistry hostRegistry;
    private final SplitMixRandom random;
    private final BooleanSupplier isActive;
    private final List<ClientRequest> touches = new ArrayList<>();
    private List<SimulatedProcess> processes;
    private ClientRequest original;
    private ClientRequest rival;
    private int running;

    /** The requests begin within this many nanoseconds: about as long as a touch takes. */
    private long window;

    TouchRace(ScriptedCalls calls, HostRegistry hostRegistry, SplitMixRandom random, BooleanSupplier isActive) {
        this.calls = calls;
        this.hostRegistry = hostRegistry;
        this.random = random;
        this.isActive = isActive;
    }

    void begin(SimulatedHost host, long latency) {
        window = 3 * latency + 1;
        original = calls.write(host, Mutation.put(OLD, expiry(host)), true);
        calls.await(List.of(original), () -> {
            if (original.acknowledged) {
                race();
            }
        });
    }

    private static long expiry(SimulatedHost host) {
        return host.node().clock().upper() + TTL_MILLIS;
    }

    private List<SimulatedProcess> processes() {
        return hostRegistry.all().stream().map(SimulatedHost::process).toList();
    }

    private boolean hasReplicaRestarted() {
        List<SimulatedProcess> current = processes();
        return calls.history(original).events.stream()
                .flatMapToInt(event -> event.held.stream())
                .anyMatch(host -> current.get(host) != processes.get(host));
    }

    private void race() {
        processes = processes();
        for (int remaining = 1 + random.below(MAX_TOUCHES); remaining > 0; remaining--) {
            start(this::touch);
        }
    }

    /** Starts the competing write while the first touch is at its coordinator. Some races have no competing write. */
    private void startRival() {
        int kind = random.below(6);
        if (kind > 0) {
            start(host -> {
                Mutation write = kind == 1 ? Mutation.put(NEW, expiry(host)) : Mutation.delete();
                rival = calls.write(host, write, kind == 1);
                calls.await(List.of(rival), this::onRequestCompleted);
            });
        }
    }

    private void start(Consumer<SimulatedHost> request) {
        running++;
        calls.after(random.between(0, window), () -> {
            if (isActive.getAsBoolean()) {
                calls.atAnyHost(request);
            }
        });
    }

    private void touch(SimulatedHost host) {
        ClientRequest[] touch = new ClientRequest[1];
        ClientRequest read = calls.strictRead(host, readResult -> {
            if (!readResult.siblings().isEmpty() && host.isReady() && isActive.getAsBoolean()) {
                Sibling value = random.pick(readResult.siblings());
                touch[0] = calls.write(
                        host, Mutation.touch(value, readResult.siblings(), readResult.history(), expiry(host)), false);
                touches.add(touch[0]);
                if (touches.size() == 1) {
                    startRival();
                }
            }
        });
        calls.await(
                List.of(read),
                () -> calls.await(touch[0] == null ? List.of() : List.of(touch[0]), this::onRequestCompleted));
    }

    private void onRequestCompleted() {
        if (--running > 0 || !isActive.getAsBoolean()) {
            return;
        }
        calls.atAnyHost(host -> {
            ReadResult[] result = new ReadResult[1];
            ClientRequest read = calls.strictRead(host, readResult -> result[0] = readResult);
            calls.await(List.of(read), () -> {
                if (result[0] != null && calls.isGuaranteed(original, read) && !calls.mayHaveExpired(original)) {
                    check(read, result[0].siblings());
                }
            });
        });
    }

    private void check(ClientRequest read, List<Sibling> values) {
        if (rival == null || rival.outcome == Outcome.NOT_APPLIED) {
            if (values.isEmpty()) {
                calls.reportViolation(
                        Checker.LOST_WRITE, read + " finds no value after " + touches + ", and nothing deleted it");
            }
        } else if (rival.acknowledged && rival.value != null) {
            boolean newer = rival.events.get(0).timestamp > original.events.get(0).timestamp;
            if (newer && (values.isEmpty() || !Arrays.equals(values.get(0).value(), NEW))) {
                calls.reportViolation(
                        Checker.LOST_WRITE, read + " returns " + values + ": " + touches + " hid " + rival);
            }
        } else if (rival.acknowledged && isDeleteGuaranteed()) {
            calls.hit(Probe.TOUCH_RACED_WITH_DELETE);
            if (!values.isEmpty()) {
                calls.reportViolation(
                        Checker.CAME_BACK, read + " returns " + values + ": " + touches + " undid " + rival);
            }
        }
    }

    /**
     * Returns true if the delete is guaranteed to win. The guarantee covers touches whose outcome is known and that
     * share a replica with the delete. It does not apply after a replica has restarted, because it then forgets which values
     * it held when it first received a touch.
     */
    private boolean isDeleteGuaranteed() {
        return !rival.siblingReportMissing
                && !hasReplicaRestarted()
                && calls.haveMajorities(original)
                && touches.stream().allMatch(touch -> touch.acknowledged || touch.outcome == Outcome.NOT_APPLIED);
    }
}
