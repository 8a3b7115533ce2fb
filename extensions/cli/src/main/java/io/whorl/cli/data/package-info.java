/**
 * The commands for keys and buckets: {@code get}, {@code put}, {@code delete}, {@code where}, {@code keys}, {@code scan}
 * and {@code bucket}. This package is not API: its types are public only for use by the other packages of the command
 * line, and may change in any release.
 *
 * <p>Each command is an entry class, for example {@link io.whorl.cli.data.GetCommand}. The commands see every kind of
 * bucket as a {@code BucketAdapter} of bytes. Invariant: only {@code bucket create} creates a bucket.
 */
package io.whorl.cli.data;
