package io.whorl.core.store.layout;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.MalformedBytesException;

/**
 * The persistent state of an unhealthy replica, which lets its recovery resume after a restart.
 *
 * @param stage the current stage of the recovery
 * @param reason why the replica needs recovery
 * @param upTo the storage key of the last entry that this stage has processed, or empty at the start of the stage
 */
public record HealthMark(Stage stage, String reason, byte[] upTo) {
    private static final byte[] START = new byte[0];

    /**
     * The stages of a recovery, in order. A replica that is merely behind has only the first. The ordinals are stored.
     */
    public enum Stage {
        BEHIND,
        /**
         * The records are being rewritten with their full contexts. The old seen-set is still on disk for that purpose.
         */
        RECORDS,
        /** The dot log is being filtered: a dot is dropped unless its key's record has seen it. */
        DOTS,
        /** The remaining data is being fetched from the peers. */
        CATCHING_UP
    }

    public static HealthMark behind(String reason) {
        return new HealthMark(Stage.BEHIND, reason, START);
    }

    /** Returns the mark that starts the salvage of an unreadable replica. */
    public static HealthMark unreadable(String reason) {
        return new HealthMark(Stage.RECORDS, reason, START);
    }

    public HealthMark advanceTo(Stage next) {
        return new HealthMark(next, reason, START);
    }

    public HealthMark advanceTo(byte[] entry) {
        return new HealthMark(stage, reason, entry);
    }

    public boolean isAtStart() {
        return upTo.length == 0;
    }

    public ReplicaHealth health() {
        if (stage == Stage.BEHIND) {
            return ReplicaHealth.BEHIND;
        }
        return stage == Stage.CATCHING_UP ? ReplicaHealth.SALVAGED : ReplicaHealth.UNREADABLE;
    }

    byte[] encode() {
        return new ByteWriter().u8(stage.ordinal()).text(reason).bytes(upTo).toByteArray();
    }

    static HealthMark decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int at = in.offset();
        int stage = in.u8();
        if (stage >= Stage.values().length) {
            throw new MalformedBytesException(
                    MalformedBytesException.MalformationType.UNKNOWN_FORMAT,
                    "stage " + stage,
                    at,
                    "a stage that this version supports");
        }
        HealthMark mark = new HealthMark(Stage.values()[stage], in.text(), in.bytes());
        in.expectEnd();
        return mark;
    }
}
