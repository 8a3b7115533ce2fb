package io.whorl.api;

/**
 * The approximate size of a bucket on one node. Expired values count until they are removed.
 *
 * @param replicas the number of partitions of which the node has a replica
 * @param keys the number of keys in those replicas; exact up to about 2,000, and an estimate above that
 * @param bytes an estimate of the storage that those replicas take
 */
public record BucketSize(int replicas, long keys, long bytes) {}
