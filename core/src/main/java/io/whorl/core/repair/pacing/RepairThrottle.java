package io.whorl.core.repair.pacing;

import io.whorl.core.spi.Lane;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Limits the share of its lane's time that repair uses. Repair works in small steps, so that a caller's request never
 * waits long behind one. After each step it pauses in proportion to the requests that the lane has served since the
 * previous step. Repair thus gets what a light load leaves, while a heavy load keeps most of the lane. Pauses are bounded,
 * so repairs and moves finish under any load.
 *
 * <p>Few requests do not prove that the load is light: callers that wait for their responses send fewer when the machine
 * is overloaded, for example by the compactions that repair causes. The throttle therefore also measures how late the lane
 * runs a timer, which is how long a request would have waited, and pauses longer when that delay grows.
 *
 * <p>Waiting steps run one at a time. Otherwise the messages of several transfers would be handled back to back, and a
 * request would wait for all of them.
 */
public final class RepairThrottle {
    /** The target duration of a step. */
    private static final long STEP_NANOS = 2_000_000L;

    /**
     * Below this size, a step's fixed costs outweigh those of its records. Smaller steps would hardly be shorter, and a
     * busy machine, on which every step seems slow, would spend its time on them.
     */
    private static final int MIN_STEP_BYTES = 64 << 10;

    /**
     * The pause that each request earns. It is about ten times what a small request takes, so that repair backs off long
     * before requests queue up.
     */
    private static final long PAUSE_PER_REQUEST_NANOS = 200_000L;

    /** The maximum ratio of a pause to the preceding step's duration. */
    private static final int MAX_PAUSE_FACTOR = 4;

    /**
     * For each such delay of the lane, a pause lasts as long as the preceding step. Shorter delays are usual on a machine
     * that still has spare time, and longer pauses would gain its requests little.
     */
    private static final long DELAY_PER_FACTOR_NANOS = 1_500_000L;

    /** Like {@link #MAX_PAUSE_FACTOR}, for a lane that is delayed. Much of repair's work happens outside its steps. */
    private static final int MAX_DELAYED_PAUSE_FACTOR = 8;

    /** While the lane has callers, a pause lasts at least this fraction of the step, so that the delay can be measured. */
    private static final int MIN_PAUSE_DIVISOR = 4;

    /** Keeps a single stall, such as a garbage collection, from slowing repair down for long. */
    private static final long MAX_MEASURED_DELAY_NANOS = 10_000_000L;

    /** Each measurement contributes this fraction to the average delay. */
    private static final int DELAY_SMOOTHING = 8;

    /** How long after a request the lane counts as having callers. */
    private static final long CALLER_MEMORY_NANOS = 250_000_000L;

    private static final long MAX_PAUSE_NANOS = 250_000_000L;

    /** Enough for the large transfers to a lane, and as many from it. */
    private static final int MAX_WAITING_MESSAGES = 8;

    private final Lane lane;
    private final LongSupplier requests;
    private final IntSupplier inFlight;
    private final int maxStepBytes;
    private final Queue<Runnable> localSteps = new ArrayDeque<>();
    private final Queue<Runnable> messageSteps = new ArrayDeque<>();
    private boolean messageRanLast;
    private boolean turnScheduled;
    private int stepBytes;
    private long served;
    private long pauseUntil;
    private boolean pausing;
    private boolean hasCallers;
    private long lastRequestAt;
    private long averageDelayNanos;
    private boolean measuringDelay;

    /**
     * @param requests supplies the number of requests that the lane has served for callers and peers
     * @param inFlight supplies the number of callers' requests in flight
     * @param maxStepBytes the approximate maximum bytes of records per step
     */
    public RepairThrottle(Lane lane, LongSupplier requests, IntSupplier inFlight, int maxStepBytes) {
        this.lane = lane;
        this.requests = requests;
        this.inFlight = inFlight;
        this.maxStepBytes = maxStepBytes;
        this.stepBytes = Math.min(maxStepBytes, MIN_STEP_BYTES);
    }

    /** Returns the approximate bytes of records that the next step should transfer. */
    public int stepBytes() {
        return stepBytes;
    }

    /**
     * Limits a stream's page, which is read and decoded at once, to the largest step while the lane has callers. A page is
     * read in order, so a smaller one would spend most of its time on finding its first key.
     */
    public int limitPage(int bytes) {
        return hasCallers ? Math.min(bytes, maxStepBytes) : bytes;
    }

    /** Returns the nanoseconds until the next step may begin, or 0 if it may begin now. */
    public long pauseNanos() {
        long remaining = pausing ? pauseUntil - lane.nanoTime() : 0;
        pausing = remaining > 0;
        return Math.max(0, remaining);
    }

    /** Returns true if a step must wait for its turn, because the lane has callers or other steps are waiting. */
    public boolean isPacing() {
        return hasCallers || turnScheduled || pauseNanos() > 0;
    }

    /** Returns true if the queue of messages is full. Another one might time out before its turn. */
    public boolean isQueueFull() {
        return messageSteps.size() >= MAX_WAITING_MESSAGES;
    }

    /** Runs a step of this node's own work on the lane, when its turn has come. */
    public void afterPause(Runnable step) {
        if (isPacing()) {
            localSteps.add(step);
            scheduleTurn();
        } else {
            lane.execute(step);
        }
    }

    /**
     * Runs the step that handles a peer's message, when its turn has come. Messages alternate with local steps, so that a
     * long queue of those cannot make every request of a peer time out.
     */
    public void deferMessage(Runnable step) {
        messageSteps.add(step);
        scheduleTurn();
    }

    private void scheduleTurn() {
        if (!turnScheduled && !(localSteps.isEmpty() && messageSteps.isEmpty())) {
            turnScheduled = true;
            lane.schedule(pauseNanos(), this::runTurn);
        }
    }

    private void runTurn() {
        try {
            if (pauseNanos() == 0) {
                messageRanLast = localSteps.isEmpty() || (!messageRanLast && !messageSteps.isEmpty());
                (messageRanLast ? messageSteps : localSteps).remove().run();
            }
        } finally {
            turnScheduled = false;
            scheduleTurn();
        }
    }

    /**
     * Records a finished step, and adjusts the step size and the pause.
     *
     * @param startedAt when the step began, by the lane's clock
     */
    public void recordStep(long startedAt) {
        long now = lane.nanoTime();
        long elapsed = now - startedAt;
        if (elapsed > 2 * STEP_NANOS) {
            stepBytes = Math.max(Math.min(maxStepBytes, MIN_STEP_BYTES), stepBytes / 2);
        } else if (elapsed < STEP_NANOS) {
            stepBytes = Math.min(maxStepBytes, stepBytes + stepBytes / 4 + 1);
        }
        long pause = pauseAfter(elapsed, now);
        if (pause > 0) {
            long from = pauseNanos() > 0 ? pauseUntil : now;
            pauseUntil = Math.min(now + MAX_PAUSE_NANOS, from + pause);
            pausing = true;
            measureDelay((pauseUntil - now) / 2, now);
        }
    }

    private long pauseAfter(long elapsed, long now) {
        long newRequests = takeRequests();
        if (newRequests > 0) {
            lastRequestAt = now;
        }
        hasCallers = newRequests > 0 || (hasCallers && now - lastRequestAt < CALLER_MEMORY_NANOS);
        if (!hasCallers) {
            return 0;
        }
        long forRequests = Math.min(MAX_PAUSE_FACTOR * elapsed, PAUSE_PER_REQUEST_NANOS * newRequests);
        double delayFactor = Math.min(MAX_DELAYED_PAUSE_FACTOR, (double) averageDelayNanos / DELAY_PER_FACTOR_NANOS);
        return Math.max(Math.max(forRequests, (long) (delayFactor * elapsed)), elapsed / MIN_PAUSE_DIVISOR);
    }

    /** Sets a timer into the pause, so that repair's own steps do not delay it. */
    private void measureDelay(long afterNanos, long now) {
        if (!measuringDelay) {
            measuringDelay = true;
            lane.schedule(afterNanos, () -> {
                measuringDelay = false;
                long delay = Math.min(lane.nanoTime() - now - afterNanos, MAX_MEASURED_DELAY_NANOS);
                averageDelayNanos += (delay - averageDelayNanos) / DELAY_SMOOTHING;
            });
        }
    }

    /** Returns the number of requests that were served since the last call, or are in flight. */
    private long takeRequests() {
        long before = served;
        served = requests.getAsLong();
        return served - before + inFlight.getAsInt();
    }
}
