package io.whorl.internal.scan;

/**
 * The position of a scan.
 *
 * @param from where the scan continues in the partition, as its {@link ScanSource#behind source} defines it
 * @param isBehindKey true if the position is known to follow a key that the scan has read
 */
public record ScanPosition(int partition, byte[] from, boolean descending, boolean isBehindKey) {}
