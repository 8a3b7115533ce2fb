/**
 * A read-only view of a cluster in the browser. Start with {@link io.whorl.console.Console}.
 *
 * <p>The page consists of the static files in this package's {@code page} folder, and polls a few JSON endpoints. The
 * endpoints use only Whorl's public API, so a console on a client sees no more than that client's rights allow.
 *
 * <p>Invariants: every request passes {@code RequestGuard} first; no endpoint writes; no response contains a value
 * unless values are switched on; and the page inserts what it receives as text, never as markup.
 */
package io.whorl.console;
