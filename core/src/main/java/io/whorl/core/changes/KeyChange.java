package io.whorl.core.changes;

import io.whorl.core.coordinate.ReadResult;

/**
 * The present state of a key, as a follower delivers it.
 *
 * @param state what a read of the source replica returns: no siblings if the key is deleted or has expired
 */
public record KeyChange(byte[] key, ReadResult state) {}
