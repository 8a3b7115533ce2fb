package io.whorl.core.repair.transfer;

import io.whorl.core.ring.Move;

/**
 * The progress of a move that this node drives.
 *
 * @param move the move
 * @param sinceNanos how long this node has been in the move's current phase
 */
public record DrivenMoveStatus(Move move, long sinceNanos) {}
