/**
 * The parts of a mirror. This package is not API: its types are public only for use by {@code io.whorl.backup}, and
 * may change in any release.
 *
 * <p>Entry classes: {@link io.whorl.backup.mirror.MirrorGuard} decides whether a bucket may be mirrored, and {@link
 * io.whorl.backup.mirror.MirrorSession} mirrors it.
 *
 * <p>Invariants:
 * <ul>
 *   <li>The spare's bucket is written only under its lock, and only if its checkpoint names the source's bucket by id.
 *   <li>A token is saved only after the changes before it are synced, and together with any comparison that is due.
 *   <li>A state is written only after the floor of the saved position, if there is one, includes its history.
 *   <li>A key is removed because the source lacks it only with the consent of the {@code LossGuard}, or in an overwrite.
 *   <li>A key is changed only if the {@code WriteLedger} explains its state, if the source has that state, or in an
 *       overwrite. The ledger admits a state before that state is written.
 *   <li>Every write sets a key to a state, so repeating it is harmless.
 * </ul>
 */
package io.whorl.backup.mirror;
