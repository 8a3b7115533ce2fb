package io.whorl.core.store;

import io.whorl.core.version.Dot;
import io.whorl.core.version.Record;

/**
 * A write that a replica has tried to store. Used only by {@link io.whorl.core.bugs.PlantedBug#DELIVERED_BEFORE_STORED},
 * which sends it to followers whether or not it was stored.
 */
public record PlantedUnstoredWrite(byte[] key, Record record, Dot dot) {}
