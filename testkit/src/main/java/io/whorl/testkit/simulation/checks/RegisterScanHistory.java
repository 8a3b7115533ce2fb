package io.whorl.testkit.simulation.checks;

import io.whorl.core.feature.register.RegisterPage;
import io.whorl.core.feature.register.RegisterPage.ScannedRegister;
import io.whorl.core.feature.register.RegisterRange;
import io.whorl.core.version.ByteKey;
import io.whorl.testkit.simulation.checks.RegisterHistory.RecordedRegisterCall;
import io.whorl.testkit.simulation.checks.RegisterHistory.RegisterCallType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records a scan of registers as one read in the {@link RegisterHistory} of each register that the scan covers. A
 * register that the page covers but does not contain was read as absent. The check of linearizability therefore finds a
 * register that the scan missed, as well as a value that the register did not have during the scan.
 */
public final class RegisterScanHistory {
    private final RegisterRange range;
    private final Map<ByteKey, RecordedRegisterCall> reads = new TreeMap<>();

    /** Creates the history of a scan that is about to start. */
    public RegisterScanHistory(RegisterRange range) {
        this.range = range;
    }

    /**
     * Starts the read of one register of the scanned partition, unless the register is outside the range or its history
     * is full.
     *
     * @param id a unique id for the read
     */
    public void watch(byte[] key, RegisterHistory history, long id, long now) {
        boolean inRange = Arrays.compareUnsigned(key, range.after()) > 0
                && Arrays.equals(Arrays.copyOf(key, range.prefix().length), range.prefix());
        if (inRange && !history.isFull()) {
            reads.put(new ByteKey(key), history.call(RegisterCallType.GET, id, 0, now));
        }
    }

    /** Records the scan's result. Each value must be the eight bytes of the id of the operation that wrote it. */
    public void onPage(RegisterPage page, long now) {
        reads.forEach((key, read) -> {
            if (page.upTo() == null || Arrays.compareUnsigned(key.bytes(), page.upTo()) <= 0) {
                read.unchanged(now, 0, 0);
            } else {
                read.failed(now);
            }
        });
        for (ScannedRegister register : page.registers()) {
            RecordedRegisterCall read = reads.get(new ByteKey(register.key()));
            if (read != null) {
                long value =
                        range.values() ? ByteBuffer.wrap(register.value()).getLong() : RegisterHistory.UNREAD_VALUE;
                read.unchanged(now, value, register.version());
            }
        }
    }

    /** Records that the scan returned nothing. */
    public void onFailure(long now) {
        reads.values().forEach(read -> read.failed(now));
    }
}
