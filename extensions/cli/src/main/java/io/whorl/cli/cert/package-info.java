/**
 * The command {@code cert}, which issues certificates with the JDK alone. This package is not API: its types are public
 * only for use by the other packages of the command line, and may change in any release.
 *
 * <p>Entry class: {@link io.whorl.cli.cert.CertCommand}. Invariants: a private key is never readable by other users,
 * and an authority is never overwritten.
 */
package io.whorl.cli.cert;
