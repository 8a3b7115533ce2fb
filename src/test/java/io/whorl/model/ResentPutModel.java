package io.whorl.model;

import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A put that was forwarded to a sick coordinator, and that its sender wants to send elsewhere. The sender waits until the
 * forward may not begin any more, and resends the put only if the two healthy replicas lack it. After the acknowledgement, the
 * caller deletes the key on those two. The invariant is P3: the value stays deleted.
 *
 * <p>The healthy replicas act as one, which favours the protocols. Replication, anti-entropy and read repair are the same
 * step: the coordinator sends its copy, and the copy arrives at any later time.
 *
 * @param crashes whether the coordinator can restart, and so forget that its copy came from a forward
 * @param delays whether the coordinator can stall between its last look at the clock and the arrival of its message
 */
record ResentPutModel(ResendRule rule, boolean crashes, boolean delays)
        implements Model<ResentPutModel.ResentPutState> {
    enum ResendRule {
        /** The sender waits for its coordinator, as Whorl's does. */
        NEVER,
        AFTER_ASKING,
        /** In addition, a coordinator withdraws a copy that it has not sent in time. */
        WITH_WITHDRAWAL
    }

    /** How far the sick coordinator's copy has come. */
    enum FirstCopy {
        FORWARDED,
        STORED,
        RECOVERED,
        SENT,
        REPLICATED,
        GONE
    }

    enum CallerProgress {
        WAITING,
        /** The time within which the forward had to begin has passed. */
        OVERDUE,
        RESENT,
        ACKNOWLEDGED,
        DELETED
    }

    record ResentPutState(FirstCopy copy, CallerProgress caller) {}

    @Override
    public ResentPutState initialState() {
        return new ResentPutState(FirstCopy.FORWARDED, CallerProgress.WAITING);
    }

    @Override
    public void transitions(ResentPutState state, TransitionSink<ResentPutState> transitions) {
        coordinatorSteps(state, (step, copy) -> transitions.add(() -> step, new ResentPutState(copy, state.caller)));
        callerSteps(state, (step, caller) -> transitions.add(() -> step, new ResentPutState(state.copy, caller)));
        if (state.caller == CallerProgress.RESENT || state.caller == CallerProgress.ACKNOWLEDGED) {
            FirstCopy spared = state.copy == FirstCopy.REPLICATED ? FirstCopy.GONE : state.copy;
            transitions.add(() -> "the caller deletes", new ResentPutState(spared, CallerProgress.DELETED));
        }
    }

    private void coordinatorSteps(ResentPutState state, BiConsumer<String, FirstCopy> steps) {
        boolean isLate = state.caller != CallerProgress.WAITING && rule != ResendRule.NEVER;
        FirstCopy sent = delays ? FirstCopy.SENT : FirstCopy.REPLICATED;
        switch (state.copy) {
            case FORWARDED -> steps.accept(isLate ? "rejects" : "stores", isLate ? FirstCopy.GONE : FirstCopy.STORED);
            case STORED -> {
                boolean withdraws = isLate && rule == ResendRule.WITH_WITHDRAWAL;
                steps.accept(withdraws ? "withdraws" : "sends", withdraws ? FirstCopy.GONE : sent);
                if (crashes) {
                    steps.accept("crashes", FirstCopy.RECOVERED);
                }
            }
            case RECOVERED -> steps.accept("anti-entropy sends", sent);
            case SENT -> steps.accept("the copy arrives", FirstCopy.REPLICATED);
            case REPLICATED, GONE -> {}
        }
    }

    private void callerSteps(ResentPutState state, BiConsumer<String, CallerProgress> steps) {
        if (state.caller == CallerProgress.WAITING) {
            steps.accept("time passes", CallerProgress.OVERDUE);
        } else if (state.caller == CallerProgress.OVERDUE && state.copy == FirstCopy.REPLICATED) {
            steps.accept("the put is acknowledged", CallerProgress.ACKNOWLEDGED);
        } else if (state.caller == CallerProgress.OVERDUE && rule != ResendRule.NEVER) {
            steps.accept("the put is resent and acknowledged", CallerProgress.RESENT);
        }
    }

    @Override
    public Optional<String> findViolation(ResentPutState state) {
        return state.copy == FirstCopy.REPLICATED && state.caller == CallerProgress.DELETED
                ? Optional.of("The deleted value is back")
                : Optional.empty();
    }
}
