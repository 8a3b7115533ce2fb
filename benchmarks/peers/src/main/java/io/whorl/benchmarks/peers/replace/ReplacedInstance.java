package io.whorl.benchmarks.peers.replace;

/** A member of a store in this JVM. */
interface ReplacedInstance {
    void put(String bucket, int key, byte[] value);

    boolean contains(String bucket, int key);

    /** Hands the member's data over to the others, and returns when the member has stopped. */
    void close();
}
