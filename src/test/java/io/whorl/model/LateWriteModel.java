package io.whorl.model;

import java.util.Optional;

/**
 * One forwarded write without a context, and a newer value that its caller writes after a timeout. Time can pass between any
 * two steps, which stands for every pause and every delay. The invariant is O1: the write never removes the newer value.
 *
 * <p>The coordinator sends a reading of its clock, and the caller sends the write. The coordinator then takes a timestamp,
 * checks the deadline and stores the write in one task of its lane. It receives a replica's report, checks the deadline again,
 * and removes the reported values: a delete all of them, and a put the older ones. Times are ticks of the caller's clock.
 */
record LateWriteModel(boolean deletes, LateWriteBug bug) implements Model<LateWriteModel.LateWriteState> {

    private static final int TIMEOUT = 2;
    private static final int LAST_TICK = 6;
    /** The coordinator's clock has an origin of its own. */
    private static final int ORIGIN = 100;

    private static final int NEVER = Integer.MAX_VALUE;

    enum LateWriteBug {
        NONE,
        TIMEOUT_FROM_ARRIVAL,
        SUSPENSION_NOT_COUNTED,
        TIMESTAMP_AFTER_CHECK,
        SECOND_STEP_UNCHECKED
    }

    /** The steps in their order. */
    enum LateWriteStep {
        READ_CLOCK,
        SEND,
        RECEIVE,
        TAKE_TIMESTAMP,
        CHECK,
        STORE,
        REPORT,
        CHECK_AGAIN,
        REMOVE,
        NOTHING
    }

    /** How far the newer value has come. */
    enum NewerValue {
        UNWRITTEN,
        ON_REPLICA,
        ON_COORDINATOR,
        REPORTED,
        REMOVED,
        OUTRANKED
    }

    /** @param instant the coordinator's reading, and from the sending on the instant by which the write must begin */
    record WriteProgress(LateWriteStep next, int deadline, int instant, int timestamp) {}

    /** @param clock the coordinator's deadline clock */
    record LateWriteState(int now, int clock, WriteProgress write, NewerValue newer) {}

    @Override
    public LateWriteState initialState() {
        return new LateWriteState(
                0, ORIGIN, new WriteProgress(LateWriteStep.READ_CLOCK, NEVER, 0, 0), NewerValue.UNWRITTEN);
    }

    @Override
    public void transitions(LateWriteState state, TransitionSink<LateWriteState> transitions) {
        WriteProgress write = state.write;
        if (state.now < LAST_TICK) {
            transitions.add(() -> "tick", new LateWriteState(state.now + 1, state.clock + 1, write, state.newer));
            if (bug == LateWriteBug.SUSPENSION_NOT_COUNTED) {
                transitions.add(
                        () -> "suspended tick", new LateWriteState(state.now + 1, state.clock, write, state.newer));
            }
        }
        if (state.newer == NewerValue.UNWRITTEN && state.now >= write.deadline) {
            transitions.add(
                    () -> "the caller overwrites",
                    new LateWriteState(state.now, state.clock, write, NewerValue.ON_REPLICA));
        }
        boolean isLaneBusy = write.next == LateWriteStep.CHECK || write.next == LateWriteStep.STORE;
        if (state.newer == NewerValue.ON_REPLICA && !isLaneBusy) {
            transitions.add(
                    () -> "the coordinator merges",
                    new LateWriteState(state.now, state.clock, write, NewerValue.ON_COORDINATOR));
        }
        if (write.next != LateWriteStep.NOTHING) {
            WriteProgress after = step(state);
            transitions.add(
                    write.next::name,
                    new LateWriteState(state.now, state.clock, after, effect(state, after.timestamp)));
        }
    }

    private WriteProgress step(LateWriteState state) {
        WriteProgress write = state.write;
        LateWriteStep step = write.next;
        boolean checks = step == LateWriteStep.CHECK
                || step == LateWriteStep.CHECK_AGAIN && bug != LateWriteBug.SECOND_STEP_UNCHECKED;
        boolean stamps = step
                == (bug == LateWriteBug.TIMESTAMP_AFTER_CHECK ? LateWriteStep.STORE : LateWriteStep.TAKE_TIMESTAMP);
        int instant = switch (step) {
            case READ_CLOCK -> state.clock;
            case SEND -> write.instant + TIMEOUT;
            case RECEIVE -> bug == LateWriteBug.TIMEOUT_FROM_ARRIVAL ? state.clock + TIMEOUT : write.instant;
            default -> write.instant;
        };
        return new WriteProgress(
                checks && state.clock >= instant ? LateWriteStep.NOTHING : LateWriteStep.values()[step.ordinal() + 1],
                step == LateWriteStep.SEND ? state.now + TIMEOUT : write.deadline,
                instant,
                stamps ? state.now : write.timestamp);
    }

    private NewerValue effect(LateWriteState state, int timestamp) {
        NewerValue newer = state.newer;
        // The newer value may have been written at the very deadline.
        boolean outranks = !deletes && newer != NewerValue.UNWRITTEN && timestamp > state.write.deadline;
        return switch (state.write.next) {
            case STORE ->
                newer == NewerValue.ON_COORDINATOR ? NewerValue.REMOVED : outranks ? NewerValue.OUTRANKED : newer;
            case REPORT -> newer == NewerValue.UNWRITTEN ? newer : NewerValue.REPORTED;
            case REMOVE -> newer == NewerValue.REPORTED && (deletes || outranks) ? NewerValue.REMOVED : newer;
            default -> newer;
        };
    }

    @Override
    public Optional<String> findViolation(LateWriteState state) {
        return switch (state.newer) {
            case REMOVED -> Optional.of("The newer value is removed");
            case OUTRANKED -> Optional.of("The late put has the higher timestamp");
            default -> Optional.empty();
        };
    }
}
