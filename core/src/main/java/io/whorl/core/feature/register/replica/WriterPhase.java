package io.whorl.core.feature.register.replica;

/**
 * How far a replica node is the writer of a partition's registers.
 *
 * <pre>
 * IDLE ──► PROMISING ──► WRITING ◄──► DRAINING
 *   │          │
 *   └──────────┴───────► BACKING_OFF             every other phase can return to IDLE
 * </pre>
 *
 * <p>A superseded writer returns to IDLE, and then backs off.
 */
enum WriterPhase {
    /** The node has no term. The next operation begins one. */
    IDLE,
    /** The node waits until its promise of a new term is durable. */
    PROMISING,
    /** The node executes operations in its term. */
    WRITING,
    /** The node finishes its tasks in order to renew its term. New operations wait for the next term. */
    DRAINING,
    /** Another node has begun a higher term, and gets some time to use it. */
    BACKING_OFF;

    boolean hasTerm() {
        return this == WRITING || this == DRAINING;
    }

    boolean mayPrecede(WriterPhase next) {
        return switch (this) {
            case IDLE -> next == PROMISING || next == BACKING_OFF;
            case PROMISING -> next == WRITING || next == BACKING_OFF || next == IDLE;
            case WRITING, DRAINING -> next.hasTerm() || next == IDLE;
            case BACKING_OFF -> next == IDLE;
        };
    }
}
