package io.whorl.core.store.seen;

import io.whorl.core.message.ReplicaMessage;
import java.util.List;

/**
 * The records that a peer lacks.
 *
 * @param entries the keys, with their stripped records and missing dots
 * @param pruned whether some missing dots were pruned from the dot log, in which case there are no entries
 * @param more whether more records are missing than fit into this result
 */
public record MissingRecords(List<ReplicaMessage.KeyedRecord> entries, boolean pruned, boolean more) {}
