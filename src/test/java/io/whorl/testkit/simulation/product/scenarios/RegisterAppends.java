package io.whorl.testkit.simulation.product.scenarios;

import static io.whorl.testkit.simulation.product.scenarios.RegisterScenario.MAX_ATTEMPTS;
import static io.whorl.testkit.simulation.product.scenarios.RegisterScenario.withAnyTimeout;

import io.whorl.BucketOperations;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Operation;
import io.whorl.api.Outcome;
import io.whorl.api.Registers;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** The callers' steps on registers that hold lists: reads, and appends in every form that takes a function. */
final class RegisterAppends {
    /** The callers move on to a new register when the list has this length. */
    private static final int MAX_LENGTH = 30;

    private final World world;
    private final List<RegisterAppendHistory> histories = new ArrayList<>();

    /** The appends whose tokens were stored for any caller to retry, whether or not the first attempt has ended. */
    private final Queue<StoredAppend> stored = new ArrayDeque<>();

    private int elements;

    private record ListAppend(RegisterAppendHistory history, String element) {}

    private record StoredAppend(ListAppend append, String token) {}

    RegisterAppends(World world) {
        this.world = world;
    }

    static Registers<String, String> open(BucketOperations whorl) {
        return whorl.registers("lists", Codec.utf8(), Codec.utf8());
    }

    void step(Caller caller, Registers<String, String> lists) {
        StoredAppend retry = stored.poll();
        if (retry != null) {
            updateWithToken(caller, lists, retry.append(), Operation.parse(retry.token()));
            return;
        }
        RegisterAppendHistory history = currentHistory();
        switch (caller.random().below(6)) {
            case 0 -> read(lists, history);
            case 1 -> readThroughMap(lists, history);
            case 2 -> appendThroughMap(withAnyTimeout(lists, caller.random()), newAppend(history));
            case 3 -> appendWithStoredToken(caller, lists, newAppend(history));
            default -> appendAndRetryTimeout(caller, lists, newAppend(history));
        }
    }

    /** Reads every register once more, which shows what became of the appends with an unknown outcome. */
    void finish(BucketOperations whorl) {
        Registers<String, String> lists = open(whorl);
        histories.forEach(history -> read(lists, history));
    }

    private RegisterAppendHistory currentHistory() {
        if (histories.isEmpty() || histories.get(histories.size() - 1).knownLength() >= MAX_LENGTH) {
            histories.add(new RegisterAppendHistory("list-" + histories.size(), world.violations()));
        }
        return histories.get(histories.size() - 1);
    }

    private ListAppend newAppend(RegisterAppendHistory history) {
        ListAppend append = new ListAppend(history, Integer.toString(++elements));
        history.onAppendBegun(append.element());
        return append;
    }

    private static void read(Registers<String, String> lists, RegisterAppendHistory history) {
        int minLength = history.knownLength();
        lists.get(history.key())
                .ifPresentOrElse(held -> history.onSeen(minLength, held), () -> history.onSeen(minLength, ""));
    }

    private static void readThroughMap(Registers<String, String> lists, RegisterAppendHistory history) {
        int minLength = history.knownLength();
        history.onSeen(minLength, lists.asMap().getOrDefault(history.key(), ""));
    }

    private static void appendThroughMap(Registers<String, String> lists, ListAppend append) {
        RegisterAppendHistory history = append.history();
        int minLength = history.knownLength();
        Function<Optional<String>, String> function = appending(append);
        try {
            String list = lists.asMap().compute(history.key(), (key, old) -> function.apply(Optional.ofNullable(old)));
            history.onApplied(append.element(), Objects.requireNonNull(list));
            history.onSeen(minLength, list);
        } catch (WhorlException e) {
            onOnlyAttemptFailed(append, e);
            throw e;
        }
    }

    private void appendWithStoredToken(Caller caller, Registers<String, String> lists, ListAppend append) {
        Operation token = lists.operation(append.history().key());
        stored.add(new StoredAppend(append, token.toString()));
        updateWithToken(caller, lists, append, token);
    }

    /** Follows the advice of the exception: retries with the token that a timeout offers. */
    private static void appendAndRetryTimeout(Caller caller, Registers<String, String> lists, ListAppend append) {
        try {
            update(caller, lists, append);
        } catch (WhorlException e) {
            if (e instanceof RequestTimedOutException timeout
                    && timeout.operation().isPresent()) {
                updateWithToken(caller, lists, append, timeout.operation().get());
                return;
            }
            onOnlyAttemptFailed(append, e);
            throw e;
        }
    }

    private static void onOnlyAttemptFailed(ListAppend append, WhorlException failure) {
        if (failure.outcome() == Outcome.NOT_APPLIED) {
            append.history().onNotApplied(append.element());
        }
    }

    private static void updateWithToken(
            Caller caller, Registers<String, String> lists, ListAppend append, Operation token) {
        for (int attempt = 1; ; attempt++) {
            try {
                update(caller, lists.with(token), append);
                return;
            } catch (WhorlException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Makes one attempt with {@code compute}, or with the blocking or the asynchronous {@code update}. */
    private static void update(Caller caller, Registers<String, String> lists, ListAppend append) {
        RegisterAppendHistory history = append.history();
        int minLength = history.knownLength();
        Registers<String, String> timed = withAnyTimeout(lists, caller.random());
        Held<String> result;
        try {
            result = switch (caller.random().below(3)) {
                case 0 -> timed.update(history.key(), appending(append));
                case 1 -> caller.platform().join(timed.async().update(history.key(), appending(append)));
                default ->
                    timed.compute(history.key(), appending(append).andThen(Optional::of))
                            .current()
                            .orElseThrow();
            };
        } catch (CompletionException e) {
            throw e.getCause() instanceof WhorlException failure ? failure : e;
        }
        history.onApplied(append.element(), result.value());
        history.onSeen(minLength, result);
    }

    /** Returns the function of a call that begins now. What it receives counts as a read. */
    private static Function<Optional<String>, String> appending(ListAppend append) {
        int minLength = append.history().knownLength();
        return old -> {
            append.history().onSeen(minLength, old.orElse(""));
            return RegisterAppendHistory.append(old.orElse(""), append.element());
        };
    }
}
