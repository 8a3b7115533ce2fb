/**
 * Opens any bucket without the application's codecs, for backups, mirrors, the command line and the console. Entry class:
 * {@link io.whorl.internal.raw.RawBucket}.
 *
 * <p>Invariant: this package uses only the public API, so it works with a node and with a client alike.
 */
package io.whorl.internal.raw;
