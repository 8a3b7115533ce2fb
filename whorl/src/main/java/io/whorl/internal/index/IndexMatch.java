package io.whorl.internal.index;

import io.whorl.core.coordinate.ReadResult;

/**
 * A key whose values match a query.
 *
 * @param entry the key's first entry in the query's range, which determines its place in the results
 * @param hasFurtherEntries whether the key has other entries in the range
 */
record IndexMatch(byte[] entry, byte[] key, ReadResult result, boolean hasFurtherEntries) {}
