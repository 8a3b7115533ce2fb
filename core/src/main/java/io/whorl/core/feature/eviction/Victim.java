package io.whorl.core.feature.eviction;

import io.whorl.core.replica.Replica;
import io.whorl.core.store.index.SizeLedger.ListedKey;

/** A key that may be evicted, with its replica. Only the replica's lane may use the replica. */
record Victim(Replica replica, ListedKey listed) {}
