package io.whorl.testkit.simulation.clients;

import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Mutation;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Sibling;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.checks.ClientRequest;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Updates of an existing value that race with a delete in a healthy cluster. An update that finds the key absent writes
 * nothing, so every order of the requests leaves the key absent. A strict read checks that when all have completed.
 */
final class UpdateRace {
    private static final int UPDATES = 8;

    /** The requests begin within this many network latencies: as long as a few updates in a row take. */
    private static final int WINDOW_LATENCIES = 8;

    private final ScriptedCalls calls;
    private final SplitMixRandom random;
    private final List<ClientRequest> requests = new ArrayList<>();
    private ClientRequest delete;
    private boolean isOver;

    UpdateRace(ScriptedCalls calls, SplitMixRandom random) {
        this.calls = calls;
        this.random = random;
    }

    boolean isOver() {
        return isOver;
    }

    void begin(SimulatedHost host, long latency) {
        ClientRequest original = calls.write(host, Mutation.put(value(0), 0), true);
        calls.await(List.of(original), () -> race(WINDOW_LATENCIES * latency + 1));
    }

    private static byte[] value(int number) {
        return ("v" + number).getBytes(StandardCharsets.UTF_8);
    }

    private void race(long window) {
        for (int i = 1; i <= UPDATES; i++) {
            byte[] value = value(i);
            calls.after(random.between(0, window), () -> calls.atAnyHost(host -> update(host, value)));
        }
        calls.after(random.between(0, window), () -> calls.atAnyHost(this::delete));
        calls.after(window + 1, () -> calls.await(requests, () -> calls.atAnyHost(this::check)));
    }

    private void update(SimulatedHost host, byte[] value) {
        requests.add(calls.strictRead(host, read -> {
            if (!read.siblings().isEmpty()) {
                DotSet dots =
                        DotSet.of(read.siblings().stream().map(Sibling::dot).toList());
                requests.add(calls.write(host, Mutation.update(value, read.history(), dots, 0), true));
            }
        }));
    }

    private void delete(SimulatedHost host) {
        delete = calls.write(host, Mutation.delete(), true);
        requests.add(delete);
    }

    private void check(SimulatedHost host) {
        ReadResult[] result = new ReadResult[1];
        ClientRequest read = calls.strictRead(host, readResult -> result[0] = readResult);
        calls.await(List.of(read), () -> {
            isOver = true;
            boolean mustBeAbsent = delete != null && delete.acknowledged && calls.isGuaranteed(delete, read);
            if (mustBeAbsent && result[0] != null && !result[0].siblings().isEmpty()) {
                calls.reportViolation(
                        Checker.CAME_BACK, read + " returns " + result[0].siblings() + ": an update undid " + delete);
            }
        });
    }
}
