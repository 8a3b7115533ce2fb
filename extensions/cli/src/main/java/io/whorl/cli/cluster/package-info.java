/**
 * The commands that inspect and change the cluster: {@code status}, {@code metrics}, {@code wait}, {@code plan},
 * {@code leave}, {@code remove}, {@code replace}, {@code reweigh}, {@code recover} and {@code accept-loss}. This package
 * is not API: its types are public only for use by the other packages of the command line, and may change in any
 * release.
 *
 * <p>Each command is an entry class, for example {@link io.whorl.cli.cluster.StatusCommand}. Invariant: a command that
 * removes a member or gives up data asks for confirmation first.
 */
package io.whorl.cli.cluster;
