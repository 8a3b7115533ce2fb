package io.whorl.testkit.simulation.product.scenarios;

import static io.whorl.testkit.simulation.checks.TransactionHistory.ABSENT;

import io.whorl.BucketOperations;
import io.whorl.api.Change;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Outcome;
import io.whorl.api.Registers;
import io.whorl.api.Transaction;
import io.whorl.api.WhorlException;
import io.whorl.internal.register.RegistersHandle;
import io.whorl.internal.transaction.TransactionGate;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.checks.TransactionHistory;
import io.whorl.testkit.simulation.checks.TransactionHistory.RecordedCall;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The callers' steps on a few registers in two buckets, and their history. Accounts hold a balance and always keep their
 * sum; an absent one has the balance 0. Seats come and go, and some expire. Every written value is unique.
 */
final class TransactionRound {
    private static final int ACCOUNTS = 3;
    private static final int SEATS = 2;
    private static final Duration SEAT_TIME_TO_LIVE = Duration.ofMillis(700);

    private static final Duration SLOW_AUDIT = Duration.ofSeconds(12);

    /** The short timeout lets commits time out, and the long one outlasts a network partition. */
    private static final List<Duration> TIMEOUTS =
            List.of(Duration.ofMillis(300), Duration.ofSeconds(2), Duration.ofSeconds(5), Duration.ofSeconds(30));

    /** How often a caller moves the token in one step, so that a slow reader sees it leave and come back. */
    private static final int MOVES_PER_STEP = 4;

    private final World world;
    private final Workload workload;
    private final String prefix;
    private final List<String> accounts = new ArrayList<>();
    private final List<String> seats = new ArrayList<>();
    private final TransactionHistory history = new TransactionHistory(Map.of());
    private int values;

    /** The buckets of one caller. */
    record TransactionBuckets(
            BucketOperations whorl, Registers<String, String> accounts, Registers<String, String> seats) {
        static TransactionBuckets open(BucketOperations whorl) {
            return new TransactionBuckets(
                    whorl,
                    whorl.registers("accounts", Codec.utf8(), Codec.utf8()),
                    whorl.registers("seats", Codec.utf8(), Codec.utf8()));
        }

        Registers<String, String> of(String key) {
            return key.contains("seat") ? seats : accounts;
        }
    }

    /** What the callers of a round do. A narrow workload makes its kind of conflict frequent. */
    private enum Workload {
        /** All kinds of calls. */
        MIXED,
        /** Transactions that read both seats and write one, and plain calls on the seats. */
        WRITE_SKEW,
        /** One value moves between the seats, so a reader must never find both empty. */
        TOKEN,
        /** Transfers, and reads behind the gate. */
        BACKUP
    }

    /** Ends a body on purpose. The caller may receive it only if the body's reads were valid. */
    private static final class BodyCancelledException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    TransactionRound(World world, int number) {
        this.world = world;
        this.workload = world.random("workload-" + number).pick(List.of(Workload.values()));
        this.prefix = number + "/";
        IntStream.range(0, ACCOUNTS).forEach(i -> accounts.add(prefix + "account-" + i));
        IntStream.range(0, SEATS).forEach(i -> seats.add(prefix + "seat-" + i));
    }

    int calls() {
        return history.size();
    }

    void step(Caller caller, TransactionBuckets buckets) throws InterruptedException {
        Duration timeout = caller.random().pick(TIMEOUTS);
        switch (workload) {
            case MIXED -> stepOnAll(caller, buckets, timeout);
            case WRITE_SKEW -> stepOnSeats(caller, buckets, timeout);
            case TOKEN -> stepOnToken(caller, buckets, timeout);
            case BACKUP -> stepOnAccounts(caller, buckets, timeout);
        }
    }

    /** Makes one transfer, whatever the workload is. */
    void transferOnce(TransactionBuckets buckets, Duration timeout) {
        transact(buckets, timeout, run -> transfer(run, accounts.get(0), accounts.get(1)));
    }

    private void stepOnSeats(Caller caller, TransactionBuckets buckets, Duration timeout) throws InterruptedException {
        String seat = caller.random().pick(seats);
        if (caller.random().chance(0.6)) {
            transact(buckets, timeout, run -> toggleSeat(run, seat));
            if (caller.random().chance(0.3)) {
                listSeats(buckets); // the intent may still be there
            }
            return;
        }
        pause(caller);
        if (caller.random().chance(0.5)) {
            listSeats(buckets);
        } else {
            changeSeat(buckets, seat);
            get(buckets, otherThan(seat, seats, caller.random()));
        }
    }

    private void stepOnToken(Caller caller, TransactionBuckets buckets, Duration timeout) throws InterruptedException {
        if (caller.index() < 2) {
            for (int move = 0; move < MOVES_PER_STEP; move++) {
                transact(buckets, timeout, this::moveToken);
            }
            return;
        }
        pause(caller);
        transact(buckets, timeout, run -> {
            for (String seat : seats) {
                run.read(seat);
                pauseInBody(caller);
            }
        });
    }

    private void stepOnAccounts(Caller caller, TransactionBuckets buckets, Duration timeout)
            throws InterruptedException {
        if (caller.index() == 0) {
            pause(caller);
            auditBehindGate(caller, buckets);
            return;
        }
        String account = caller.random().pick(accounts);
        String other = otherThan(account, accounts, caller.random());
        transact(buckets, timeout, run -> transfer(run, account, other));
    }

    private static String otherThan(String key, List<String> keys, SplitMixRandom random) {
        return random.pick(keys.stream().filter(other -> !other.equals(key)).toList());
    }

    private static void pause(Caller caller) throws InterruptedException {
        caller.platform().sleep(StepDelays.jitterNanos(caller.random()));
    }

    private static void pauseInBody(Caller caller) {
        try {
            pause(caller);
        } catch (InterruptedException e) {
            throw new IllegalStateException("the caller was interrupted", e);
        }
    }

    private void stepOnAll(Caller caller, TransactionBuckets buckets, Duration timeout) throws InterruptedException {
        SplitMixRandom random = caller.random();
        String account = random.pick(accounts);
        String other = otherThan(account, accounts, random);
        String seat = random.pick(seats);
        switch (random.below(14)) {
            case 0, 1, 2 -> transact(buckets, timeout, run -> transfer(run, account, other));
            case 3 ->
                transact(buckets, timeout, run -> {
                    transfer(run, account, other);
                    run.write(seat, random.chance(0.5) ? newValue(0) : ABSENT, random.chance(0.5));
                });
            case 4, 5, 6 -> transact(buckets, timeout, run -> toggleSeat(run, seat));
            case 7 -> transact(buckets, timeout, run -> allKeys().forEach(run::read));
            case 8 ->
                transact(buckets, timeout, run -> {
                    run.readAll(accounts);
                    run.read(seat);
                    throw new BodyCancelledException();
                });
            case 9 ->
                transact(buckets, timeout, run -> run.write(account, newValue(balance(run.read(account))), false));
            case 10 -> {
                get(buckets, seat);
                get(buckets, account);
            }
            case 11 -> changeSeat(buckets, seat);
            case 12 -> listSeats(buckets);
            default -> {
                if (random.chance(0.3)) {
                    auditBehindGate(caller, buckets);
                } else {
                    changeSeat(buckets, seat);
                }
            }
        }
    }

    /** Reads all registers once more, which shows what became of the calls with an unknown outcome, and judges them all. */
    void finish(TransactionBuckets buckets) {
        allKeys().forEach(key -> get(buckets, key));
        history.findViolation().ifPresent(violation -> world.fail(Checker.NOT_LINEARIZABLE, violation));
    }

    private List<String> allKeys() {
        return Stream.concat(seats.stream(), accounts.stream()).toList();
    }

    private String newValue(long balance) {
        return balance + "#" + ++values;
    }

    private static long balance(String value) {
        return value.equals(ABSENT) ? 0 : Long.parseLong(value.substring(0, value.indexOf('#')));
    }

    // ---- transactions

    private void transfer(BodyRun run, String from, String to) {
        run.write(from, newValue(balance(run.read(from)) - 1), false);
        run.write(to, newValue(balance(run.read(to)) + 1), false);
    }

    /** Reads all seats and writes one, so two such transactions can form a write skew. */
    private void toggleSeat(BodyRun run, String seat) {
        run.readAll(seats);
        run.write(seat, run.read(seat).equals(ABSENT) ? newValue(0) : ABSENT, false);
    }

    private void moveToken(BodyRun run) {
        run.readAll(seats);
        int from = run.read(seats.get(0)).equals(ABSENT) ? 1 : 0;
        run.write(seats.get(from), ABSENT, false);
        run.write(seats.get(1 - from), newValue(0), false);
    }

    private void transact(TransactionBuckets buckets, Duration timeout, Consumer<BodyRun> body) {
        RecordedCall call = history.begin();
        try {
            buckets.whorl().transact(timeout, transaction -> {
                call.notApplied(); // only the last run may commit
                BodyRun run = new BodyRun(transaction, buckets);
                try {
                    body.accept(run);
                } catch (BodyCancelledException e) {
                    call.mayApply(run.reads, Map.of());
                    throw e;
                }
                return call.mayApply(run.reads, run.writes);
            });
        } catch (BodyCancelledException e) {
            call.applied();
            return;
        } catch (WhorlException e) {
            throw onFailure(call, e);
        }
        call.applied();
    }

    private static WhorlException onFailure(RecordedCall call, WhorlException failure) {
        if (failure.outcome() == Outcome.NOT_APPLIED) {
            call.notApplied();
        }
        return failure;
    }

    /** One run of a body, which notes what it reads from other calls and what it writes. */
    private final class BodyRun {
        private final Transaction transaction;
        private final TransactionBuckets buckets;
        private final Map<String, String> reads = new TreeMap<>();
        private final Map<String, String> writes = new TreeMap<>();

        BodyRun(Transaction transaction, TransactionBuckets buckets) {
            this.transaction = transaction;
            this.buckets = buckets;
        }

        String read(String key) {
            String value = transaction.get(buckets.of(key), key).orElse(ABSENT);
            reads.put(key, value);
            return value;
        }

        void readAll(List<String> keys) {
            Map<String, String> present = transaction.getAll(buckets.of(keys.get(0)), keys);
            keys.forEach(key -> reads.put(key, present.getOrDefault(key, ABSENT)));
        }

        void write(String key, String value, boolean expires) {
            writes.put(key, value);
            if (value.equals(ABSENT)) {
                transaction.remove(buckets.of(key), key);
            } else if (expires) {
                history.begin().mayApply(Map.of(key, value), Map.of(key, ABSENT));
                transaction.put(buckets.of(key).expireAfter(SEAT_TIME_TO_LIVE), key, value);
            } else {
                transaction.put(buckets.of(key), key, value);
            }
        }
    }

    // ---- plain operations

    private Optional<Held<String>> get(TransactionBuckets buckets, String key) {
        RecordedCall call = history.begin();
        Optional<Held<String>> held = buckets.of(key).get(key);
        call.mayApply(Map.of(key, valueOf(held)), Map.of()).applied();
        return held;
    }

    private static String valueOf(Optional<Held<String>> held) {
        return held.map(Held::value).orElse(ABSENT);
    }

    /** Takes a seat without reading it first, and gives it up if it was taken. */
    private void changeSeat(TransactionBuckets buckets, String seat) {
        String value = newValue(0);
        Change<String> put = change(seat, ABSENT, value, () -> buckets.seats().putIfAbsent(seat, value));
        if (!put.applied()) {
            Held<String> taken = put.current().orElseThrow();
            change(seat, taken.value(), ABSENT, () -> buckets.seats().remove(seat, taken.version()));
        }
    }

    /** A rejected change counts as a read. It may return the expected value, whose version an aborted transaction has raised. */
    private Change<String> change(String key, String expected, String value, Supplier<Change<String>> operation) {
        RecordedCall call = history.begin().mayApply(Map.of(key, expected), Map.of(key, value));
        Change<String> change;
        try {
            change = operation.get();
        } catch (WhorlException e) {
            throw onFailure(call, e);
        }
        if (!change.applied()) {
            call.mayApply(Map.of(key, valueOf(change.current())), Map.of());
        }
        call.applied();
        return change;
    }

    /** A scan is not a snapshot, so it counts as one read of each seat. */
    private void listSeats(TransactionBuckets buckets) {
        List<RecordedCall> calls = seats.stream().map(seat -> history.begin()).toList();
        List<String> listed = buckets.seats().scan().prefix(prefix).keys().toList();
        for (int i = 0; i < SEATS; i++) {
            String seen = listed.contains(seats.get(i)) ? TransactionHistory.PRESENT : ABSENT;
            calls.get(i).mayApply(Map.of(seats.get(i), seen), Map.of()).applied();
        }
    }

    /** Reads the accounts as a backup does. A slow audit outlasts its gate. */
    private void auditBehindGate(Caller caller, TransactionBuckets buckets) throws InterruptedException {
        Optional<TransactionGate> gate = TransactionGate.find((RegistersHandle<?, ?>) buckets.accounts());
        if (gate.isEmpty() || !gate.get().tryClose()) {
            return;
        }
        List<String> seen = new ArrayList<>();
        try {
            long pauseNanos =
                    caller.random().chance(0.07) ? SLOW_AUDIT.toNanos() : 4 * StepDelays.jitterNanos(caller.random());
            seen.add(valueOf(get(buckets, accounts.get(0))));
            caller.platform().sleep(pauseNanos);
            accounts.stream().skip(1).forEach(account -> seen.add(valueOf(get(buckets, account))));
        } catch (WhorlException e) {
            gate.get().open();
            throw e;
        }
        boolean wasClosed = gate.get().open();
        if (wasClosed && seen.stream().mapToLong(TransactionRound::balance).sum() != 0) {
            world.fail(Checker.NOT_LINEARIZABLE, "reads behind the closed gate saw a part of a transfer: " + seen);
        }
    }
}
