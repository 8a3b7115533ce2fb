package io.whorl.core.ring;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The bucket of registers that holds the records of transactions, and the gate with which a backup pauses them. The first
 * transaction that needs a record creates it. Applications can neither see nor access it.
 */
public final class TransactionBucket {
    /** The name of the bucket. */
    public static final String NAME = "whorl-transactions";

    /** The reason for rejecting any access to the bucket. */
    public static final String RESERVED = "the bucket name '" + NAME
            + "' is reserved for the records of transactions, which applications cannot access; use another name";

    /**
     * A gate that has not been renewed for this long may be opened by anyone, because its backup may have died. The time is
     * measured on monotonic clocks: an expiry would let a wrong wall clock keep the gate closed for hours.
     */
    public static final long GATE_TIMEOUT_NANOS = 10_000_000_000L;

    private static final byte[] GATE_KEY = "gate".getBytes(StandardCharsets.US_ASCII);

    /** Part of the format: a backup must close every spare gate that any node may read. */
    public static final int SPARE_GATES = 7;

    private TransactionBucket() {}

    /**
     * Returns true if the bucket holds transaction records. An application may have used the name with an older version,
     * and keeps that bucket: while it holds registers, the cluster cannot reach the level of transactions.
     */
    public static boolean is(BucketDefinition bucket, int clusterLevel) {
        return clusterLevel >= ClusterLevel.TRANSACTIONS
                && bucket.options().linearizable()
                && bucket.name().equals(NAME);
    }

    /** Returns the key of the gate. The gate is closed while that register has a value. */
    public static byte[] gateKey() {
        return GATE_KEY.clone();
    }

    /** Returns the key of a spare gate, whose index is less than {@link #SPARE_GATES}. */
    public static byte[] spareGateKey(int index) {
        byte[] key = Arrays.copyOf(GATE_KEY, GATE_KEY.length + 1);
        key[GATE_KEY.length] = (byte) ('1' + index);
        return key;
    }

    /** Returns true if the key is that of a spare gate. */
    public static boolean isSpareGate(byte[] key) {
        return IntStream.range(0, SPARE_GATES).anyMatch(index -> Arrays.equals(key, spareGateKey(index)));
    }

    /** Returns true if the key is that of the gate. */
    public static boolean isGate(byte[] key) {
        return Arrays.equals(key, GATE_KEY);
    }
}
