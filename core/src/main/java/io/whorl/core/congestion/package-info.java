/**
 * Congestion control for bulk transfers: repair, hinted handoff, followers and the mirror. See
 * docs/internals/replication.md, "Sharing a link with callers". Also the {@link io.whorl.core.congestion.Backoff} of all retries.
 *
 * <p>Entry class: {@link io.whorl.core.congestion.TransferWindow}. Imports no other package. Invariant: a window with
 * nothing in flight admits a message of any size, so a transfer advances on every link.
 */
package io.whorl.core.congestion;
