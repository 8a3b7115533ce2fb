package io.whorl.core.store.index;

import io.whorl.core.message.ReplicaMessage;
import java.util.List;

/**
 * A page of records whose own contexts contain dots beyond the seen-set, in the order in which those contexts last
 * grew.
 *
 * @param entries the keys and stripped records, without announced dots
 * @param upTo the sequence number up to which records were examined
 */
public record UnseenContextPage(List<ReplicaMessage.KeyedRecord> entries, long upTo) {}
