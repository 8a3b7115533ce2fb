/**
 * Keeps the keys of replicas with large records in memory, so that a scan of keys does not read the values.
 *
 * <p>Entry class: {@link io.whorl.core.store.keyindex.KeyIndex}. The indexes of one lane share a
 * {@link io.whorl.core.store.keyindex.KeyIndexBudget}.
 *
 * <p>Invariants: an index has every stored key of the range that it covers; nothing is stored, and an index may be
 * cleared whenever none of its cursors is open.
 */
package io.whorl.core.store.keyindex;
