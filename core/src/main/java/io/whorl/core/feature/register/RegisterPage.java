package io.whorl.core.feature.register;

import java.util.List;

/**
 * The result of a {@link RegisterScan}.
 *
 * @param registers the registers that have a value, in key order. The list can be empty although more follow
 * @param upTo the last key that the page covers; null if it covers the rest of the range
 */
public record RegisterPage(List<ScannedRegister> registers, byte[] upTo) {
    /** Copies the list. */
    public RegisterPage {
        registers = List.copyOf(registers);
    }

    /**
     * A register that has a value.
     *
     * @param value null if the scan did not request values
     * @param expiresAt the cluster's time at which the value expires, in milliseconds since 1970; 0 for never
     */
    public record ScannedRegister(byte[] key, long version, byte[] value, long expiresAt) {}
}
