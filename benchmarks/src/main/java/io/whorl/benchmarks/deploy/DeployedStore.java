package io.whorl.benchmarks.deploy;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** A member or a client of a store, within an {@link InstanceMain}. Implementations have a public constructor without parameters. */
public interface DeployedStore {
    /** The DNS name that resolves to all instances. */
    String SERVICE_NAME = "instances.test";

    /** What a process is to the cluster. */
    enum InstanceRole {
        /** A member that the deployment replaces. */
        REPLACED,
        /** A member that stays. */
        FIXED,
        CLIENT
    }

    /** The calls on one bucket or map. */
    record ValueBucket(BiConsumer<String, byte[]> put, Predicate<String> contains) {}

    /**
     * Starts the member or connects the client, and returns when an old instance may stop.
     *
     * @param port the port of all members
     * @param founders the number of members that start together at first
     * @param directory the data directory, if the store should use one
     */
    void start(InstanceRole role, String host, int port, int founders, int partitions, Optional<Path> directory);

    /** Opens a bucket or a map. */
    ValueBucket open(String name);

    /** Increments a number with a read-modify-write call, and returns the result. */
    long update(String key);

    /** Takes and releases a lock that all processes share, unless another one holds it. */
    void lock();

    /** Increments two shared numbers in one transaction, and returns the result, or -1 if they differ. */
    long transact();

    /** Does what an application does on SIGTERM. */
    void stop();
}
