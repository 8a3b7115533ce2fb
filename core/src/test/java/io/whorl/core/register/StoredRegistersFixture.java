package io.whorl.core.register;

import static io.whorl.core.register.ScriptedRegisterHost.PARTITION;

import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.message.consensus.Term;
import io.whorl.core.store.StoredRegisters;
import io.whorl.core.store.StoredRegisters.StoredPromise;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Replicas whose disks a test fills before it assigns the slots. */
abstract class StoredRegistersFixture extends ScriptedRegisterFixture {
    static final byte[] KEY = {1};
    static final Term TERM = new Term(1, 2, 1);
    static final RegisterRecord OLD = new RegisterRecord(TERM, 1, 1, new byte[] {1});
    static final RegisterRecord NEW =
            new RegisterRecord(TERM, 2, 2, new byte[] {2}, RegisterAttributes.of(false, 1_000_000));
    static final RegisterRecord TOMBSTONE = new RegisterRecord(TERM, 2, 2, null);

    boolean settles(ScriptedRegisterHost driver) {
        driver.service.isSettled(PARTITION, epoch);
        world.run(2_000);
        return driver.service.isSettled(PARTITION, epoch);
    }

    static void store(byte[] key, RegisterRecord record, ScriptedRegisterHost... hosts) {
        for (ScriptedRegisterHost host : hosts) {
            stored(host).store(new StoredPromise(1, TERM, 0, record.version(), true), key, record);
        }
    }

    static StoredRegisters stored(ScriptedRegisterHost host) {
        return new StoredRegisters(host.storage(), PARTITION);
    }

    void assignSlots() {
        changeSlots(slot(first), slot(second), slot(third));
    }

    static void storeVersions(long purged, long highest, ScriptedRegisterHost... hosts) {
        for (ScriptedRegisterHost host : hosts) {
            stored(host).store(new StoredPromise(1, TERM, purged, highest, true), null, null);
        }
    }

    static void markIncomplete(ScriptedRegisterHost... hosts) {
        for (ScriptedRegisterHost host : hosts) {
            stored(host).store(new StoredPromise(1, TERM, 0, NEW.version(), false), null, null);
        }
    }

    static boolean isComplete(ScriptedRegisterHost host) {
        return stored(host).promise().complete();
    }

    /** Stores more registers than one page lists, and returns their keys. */
    static List<byte[]> storeSeveralPages(ScriptedRegisterHost host) {
        List<byte[]> keys = IntStream.range(0, 20)
                .mapToObj(i -> Arrays.copyOf(new byte[] {(byte) i}, 60_000))
                .toList();
        keys.forEach(key -> store(key, OLD, host));
        return keys;
    }

    static <M> List<M> sentBy(ScriptedRegisterHost host, Class<M> kind) {
        return host.sent.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
}
