/**
 * What a node does about a damaged database: it reports to the storage engine which replicas the peers can restore, and
 * replaces a database that is beyond repair. Entry classes: {@link io.whorl.internal.damage.SelfReplacement} opens the database,
 * and {@link io.whorl.internal.damage.ReplacementMonitor} acts while the node runs. The storage module finds and repairs the
 * damage.
 *
 * <p>Invariants: a node whose database is replaced continues only with a new identity, and it keeps that database at least until
 * its cluster has admitted it.
 */
package io.whorl.internal.damage;
