package io.whorl.core.feature.transaction;

import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.MalformedBytesException;
import java.util.List;

/**
 * The value of the register that decides a transaction. Its key is a random id, and it lists the registers to be written,
 * so that any node can finish the transaction.
 *
 * <pre>
 * record = u8 status (0 pending, 1 committed, 2 aborted) | varint count | write ...
 * write  = varint bucket | bytes key | varint version | u8 1 if the register was absent
 * </pre>
 */
record TransactionRecord(TransactionStatus status, List<ExpectedRegister> writes) {
    static final int ID_BYTES = 16;

    /** The order of the constants is part of the stored format. */
    enum TransactionStatus {
        PENDING,
        COMMITTED,
        ABORTED
    }

    /** A register to be written, and the state on which its prepare is conditional. */
    record ExpectedRegister(RegisterAddress register, ObservedVersion expected) {}

    /** @throws MalformedBytesException if the bytes are not a record */
    static TransactionRecord decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        TransactionStatus[] statuses = TransactionStatus.values();
        TransactionStatus status = statuses[(int) in.varint(statuses.length - 1, "a status")];
        List<ExpectedRegister> writes = in.list(1, "registers", () -> {
            RegisterAddress register = RegisterAddress.read(in);
            long version = in.varint(Long.MAX_VALUE, "a version");
            return new ExpectedRegister(register, new ObservedVersion(version, in.u8() != 0));
        });
        in.expectEnd();
        return new TransactionRecord(status, writes);
    }

    SwapContent encode() {
        ByteWriter out = new ByteWriter().u8(status.ordinal()).varint(writes.size());
        for (ExpectedRegister write : writes) {
            write.register().write(out);
            out.varint(write.expected().version()).u8(write.expected().absent() ? 1 : 0);
        }
        return new SwapContent(out.toByteArray(), RegisterAttributes.NONE);
    }

    TransactionRecord withStatus(TransactionStatus other) {
        return new TransactionRecord(other, writes);
    }
}
