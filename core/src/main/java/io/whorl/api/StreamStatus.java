package io.whorl.api;

/**
 * The progress of a replica that is being streamed from another replica node. A replica is streamed if it is missing too
 * much to be repaired record by record. The stream has all of its keys, or only those that it has missed.
 *
 * @param bucket the name of the bucket
 * @param partition the partition
 * @param keys the number of keys received so far
 * @param bytes the approximate size of the records received so far
 */
public record StreamStatus(String bucket, int partition, long keys, long bytes) {}
