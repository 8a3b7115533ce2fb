package io.whorl.testkit.simulation.clients;

import io.whorl.core.message.value.Mutation;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.checks.ClientRequest;
import io.whorl.testkit.simulation.checks.WriteEvent;
import io.whorl.testkit.simulation.world.Probe;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The clients of a rate limit. Through random nodes, they add 1 to a new counter at the same instant, each with another
 * expiry that it asks to apply only if it is the first. No total may exceed the number of adds. If one actor has
 * coordinated all adds, which only a fault prevents, the n-th add must return n, and all must store the first one's
 * expiry. Unless a node was silent, the totals must differ even if the coordinator has changed.
 */
final class CounterBurst {
    private static final int ADDS = 6;
    private static final long WINDOW_MILLIS = 20_000;

    private final ScriptedCalls calls;
    private final List<ClientRequest> adds = new ArrayList<>();
    private final boolean isHealthy;
    private boolean isOver;

    /** @param isHealthy true if no fault can explain a second coordinator */
    CounterBurst(ScriptedCalls calls, boolean isHealthy) {
        this.isHealthy = isHealthy;
        this.calls = calls;
    }

    boolean isOver() {
        return isOver;
    }

    void start() {
        for (int i = 0; i < ADDS; i++) {
            calls.atAnyHost(this::add);
        }
        calls.await(adds, this::check);
    }

    private void add(SimulatedHost host) {
        long expiry = host.node().clock().upper() + WINDOW_MILLIS + adds.size();
        adds.add(calls.write(host, Mutation.addition(1, expiry).keepingExpiry().returningTotal(), false));
    }

    private void check() {
        isOver = true;
        List<WriteEvent> applied = adds.stream()
                .flatMap(add -> add.events.stream())
                .sorted(Comparator.comparing(event -> event.dot))
                .toList();
        for (ClientRequest add : adds) {
            if (add.acknowledged && (add.total < 1 || add.total > applied.size())) {
                report(add + " returns " + add.total + ", although " + applied.size() + " adds were applied");
            }
        }
        boolean hasOneCoordinator =
                applied.stream().map(event -> event.dot.actor()).distinct().count() == 1;
        if (isHealthy && !hasOneCoordinator && !applied.isEmpty()) {
            report("several nodes of a healthy cluster have coordinated the ordered adds " + applied);
        } else if (hasOneCoordinator && applied.stream().allMatch(this::isIntact)) {
            checkOrder(applied);
        } else if (applied.stream().allMatch(this::isIntact)) {
            checkDistinctTotals();
        }
    }

    private void checkDistinctTotals() {
        List<Long> totals = adds.stream()
                .filter(add -> add.acknowledged && calls.isOrderedSince(add))
                .map(add -> add.total)
                .toList();
        if (totals.stream().distinct().count() < totals.size()) {
            report("no node was silent, but the ordered adds " + adds + " return " + totals);
        }
    }

    private boolean isIntact(WriteEvent event) {
        return event.lost.isEmpty() && !calls.hasPassedOnAnyClock(event.expiry);
    }

    private void checkOrder(List<WriteEvent> applied) {
        WriteEvent first = applied.get(0);
        for (int i = 0; i < applied.size(); i++) {
            WriteEvent event = applied.get(i);
            if (event.request.acknowledged && event.request.total != i + 1) {
                report(event.request + " returns " + event.request.total + ", although it was add number " + (i + 1));
            }
            if (event.expiry != first.expiry) {
                report(event + " expires at " + event.expiry + ", although " + first + " set " + first.expiry);
            }
        }
        calls.hit(Probe.TOTALS_COMPARED);
    }

    private void report(String detail) {
        calls.reportViolation(Checker.MISCOUNTED, detail);
    }
}
