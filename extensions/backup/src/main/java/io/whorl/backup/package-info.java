/**
 * Backup, restore, export, import and mirroring for a running cluster.
 *
 * <p>Entry classes: {@link io.whorl.backup.Backup} saves a cluster's data to files, {@link io.whorl.backup.Restore}
 * writes it to the same cluster or to a new one of any size, and {@link io.whorl.backup.Prune} deletes old backups.
 * {@link io.whorl.backup.Export} and {@link io.whorl.backup.Import} convert single buckets to and from CSV and JSON.
 * {@link io.whorl.backup.Mirror} keeps a spare cluster equal to another. This package imports its subpackages, which are not API.
 *
 * <p>Invariants:
 * <ul>
 *   <li>A backup is finished only once its manifest exists, and the manifest is written last.
 *   <li>A restore or an import validates all of its input before it writes anything.
 * </ul>
 */
package io.whorl.backup;
