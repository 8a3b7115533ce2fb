package io.whorl.core.feature.transaction;

import io.whorl.api.Outcome;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The outcome of one operation on a register. Exactly one of the components is null. */
public record StepReply(RegisterResult result, Failure failure) {

    /** Returns a callback that passes its outcome to the consumer. */
    public static Callback<RegisterResult> callback(Consumer<StepReply> consumer) {
        return Callback.of(
                result -> consumer.accept(new StepReply(result, null)),
                failure -> consumer.accept(new StepReply(null, failure)));
    }

    /** Starts a step for each item at once. When all have ended, passes their replies on, in the order of the items. */
    static <T> void all(List<T> items, BiConsumer<T, Consumer<StepReply>> step, Consumer<List<StepReply>> next) {
        StepReply[] replies = new StepReply[items.size()];
        int[] pending = {replies.length};
        if (replies.length == 0) {
            next.accept(List.of());
        }
        for (int i = 0; i < replies.length; i++) {
            int index = i;
            step.accept(items.get(i), reply -> {
                replies[index] = reply;
                if (--pending[0] == 0) {
                    next.accept(List.of(replies));
                }
            });
        }
    }

    /** Returns the first failure among the replies, or empty if there is none. */
    static Optional<Failure> firstFailure(List<StepReply> replies) {
        return replies.stream().map(StepReply::failure).filter(Objects::nonNull).findFirst();
    }

    boolean isApplied() {
        return result != null && result.applied();
    }

    /** Returns true if the step was a change that has been applied, or that still may be. */
    boolean mayBeApplied() {
        return failure == null ? result.applied() : failure.outcome() != Outcome.NOT_APPLIED;
    }

    /** Returns true if the step was a change whose outcome is unknown because the register has changed again. */
    boolean isOvertaken() {
        return failure != null && failure.kind() == FailureType.REPLICAS_FAILED && failure.outcome() == Outcome.UNKNOWN;
    }
}
