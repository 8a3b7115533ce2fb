/**
 * Builds and queries the indexes on fields. Their entries are stored by {@code store.index}.
 *
 * <p>Entry classes: {@link io.whorl.core.feature.index.CandidateScan} coordinates a query, and
 * {@link io.whorl.core.feature.index.IndexBuilder} keeps a lane's indexes in line with the cluster state.
 *
 * <p>Invariant: a replica serves an index only once it has built all of it.
 */
package io.whorl.core.feature.index;
