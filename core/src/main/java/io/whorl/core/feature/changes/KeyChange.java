package io.whorl.core.feature.changes;

import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.version.DotSet;

/**
 * The present state of a key, as a follower delivers it.
 *
 * @param state what a read of the source replica returns: no siblings if the key is deleted or has expired
 * @param dots the known dots of the key's writes that this change delivers. A follower whose position lacks them
 *     receives the key again, or a listing. May be empty
 */
public record KeyChange(byte[] key, ReadResult state, DotSet dots) {
    /** Creates a change whose dots are not known. */
    public KeyChange(byte[] key, ReadResult state) {
        this(key, state, DotSet.empty());
    }
}
