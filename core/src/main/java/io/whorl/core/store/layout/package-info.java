/**
 * The bytes of a replica's keys and values in the storage engine.
 *
 * <p>Entry classes: {@link io.whorl.core.store.layout.ReplicaKeys} and
 * {@link io.whorl.core.store.layout.StoredValueCodec}. Imports no other package of {@code store}.
 *
 * <p>Invariant: only {@code store} and its subpackages know the layout of a replica's keys.
 */
package io.whorl.core.store.layout;
