package io.whorl.backup.bucket;

import io.whorl.BucketOperations;
import io.whorl.api.ChangeRefusedException;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Scan;
import io.whorl.internal.raw.RawBucket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Reads the registers of a bucket from a running cluster. A register's entry has two values: its value, and its version
 * as an i64.
 *
 * <p>Locks and their waiters are left out. They belong to running processes, so a restored one could only keep callers
 * waiting, or displace the lock's real owner.
 */
public final class RegisterReader {
    private RegisterReader() {}

    /** Returns one source per part of a bucket of registers. */
    public static List<EntrySource> parts(BucketOperations cluster, String name) {
        ScanThrottle throttle = ScanThrottle.of(cluster);
        return scans(cluster, name).stream()
                .map(part -> withoutLocks(BucketReader.source(part, throttle, RegisterReader::toEntry)))
                .toList();
    }

    /** Returns false if a client would have to read some part through a member that cannot scan registers. */
    public static boolean isSupported(BucketOperations cluster, String name) {
        try {
            scans(cluster, name).forEach(part -> RequestRetrier.retry(part.limit(1)::page));
            return true;
        } catch (ChangeRefusedException e) {
            return false;
        }
    }

    private static List<Scan<ByteBuffer, Held<byte[]>>> scans(BucketOperations cluster, String name) {
        return RawBucket.registers(cluster, name).scan().split(BucketReader.MAX_PARTS);
    }

    private static BackupEntry toEntry(Map.Entry<ByteBuffer, Held<byte[]>> register) {
        Held<byte[]> held = register.getValue();
        return new BackupEntry(
                register.getKey().array(),
                0,
                List.of(held.value(), Codec.int64().encode(held.version())));
    }

    /** Returns the register that an entry was made from. */
    static Held<byte[]> toRegister(BackupEntry entry) {
        return new Held<>(
                entry.values().get(0), Codec.int64().decode(entry.values().get(1)));
    }

    private static EntrySource withoutLocks(EntrySource source) {
        return entries -> source.writeTo(entry -> {
            if (!LockValues.isMarked(entry.values().get(0))) {
                entries.accept(entry);
            }
        });
    }
}
