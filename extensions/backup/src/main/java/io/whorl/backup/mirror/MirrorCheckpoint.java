package io.whorl.backup.mirror;

import io.whorl.api.Codec;
import java.nio.charset.StandardCharsets;

/**
 * What the spare remembers of the mirror of one bucket. It is stored as text: a format number and the components,
 * separated by spaces.
 *
 * @param sourceId the id of the bucket that is followed
 * @param spareId the id of the bucket that is written
 * @param turn orders this checkpoint and that of the opposite direction, which the source keeps: the direction that
 *     was mirrored last has the greater turn
 * @param owner identifies the session that may save the next checkpoint; empty if none may
 * @param needsComparison whether the spare may differ from the source in keys that the stream will not deliver
 * @param token where the stream resumes; empty to start from the beginning
 */
record MirrorCheckpoint(
        String sourceId, String spareId, long turn, String owner, boolean needsComparison, String token) {
    static final Codec<MirrorCheckpoint> CODEC = Codec.of(MirrorCheckpoint::encode, MirrorCheckpoint::decode);

    private static final String FORMAT = "1";
    private static final int FIELDS = 7;

    /** Returns a checkpoint that makes the next session copy and compare everything. */
    static MirrorCheckpoint fromBeginning(String sourceId, String spareId, long turn) {
        return new MirrorCheckpoint(sourceId, spareId, turn, "", true, "");
    }

    boolean connects(String source, String spare) {
        return sourceId.equals(source) && spareId.equals(spare);
    }

    MirrorCheckpoint ownedBy(String session, long sessionTurn) {
        return new MirrorCheckpoint(sourceId, spareId, sessionTurn, session, needsComparison, token);
    }

    MirrorCheckpoint at(String nextToken, boolean isComparisonDue) {
        return new MirrorCheckpoint(sourceId, spareId, turn, owner, isComparisonDue, nextToken);
    }

    private byte[] encode() {
        return String.join(
                        " ",
                        FORMAT,
                        sourceId,
                        spareId,
                        String.valueOf(turn),
                        owner,
                        String.valueOf(needsComparison),
                        token)
                .getBytes(StandardCharsets.UTF_8);
    }

    private static MirrorCheckpoint decode(byte[] bytes) {
        String[] fields = new String(bytes, StandardCharsets.UTF_8).split(" ", -1);
        if (fields.length != FIELDS || !fields[0].equals(FORMAT)) {
            throw new IllegalArgumentException("not a checkpoint of this version's mirror; upgrade the mirror, or"
                    + " delete the bucket's register in '" + CheckpointStore.CHECKPOINTS + "'");
        }
        return new MirrorCheckpoint(
                fields[1], fields[2], Long.parseLong(fields[3]), fields[4], Boolean.parseBoolean(fields[5]), fields[6]);
    }
}
