package io.whorl.backup.mirror;

import io.whorl.core.version.RetiredIncarnations;

/**
 * Identifies the source's latest retirement of actors. A position has only that retirement's number in place of the retired
 * writes. A source that was started from older directories can reach the same number without those writes, and would accept
 * the position.
 *
 * @param retirement the retirement's number; 0 if there has been none
 */
record SourceLineage(long retirement, long fingerprint) {
    static final SourceLineage NONE = new SourceLineage(0, 0);

    static SourceLineage of(RetiredIncarnations retired) {
        return new SourceLineage(retired.latestNumber(), retired.fingerprintOf(retired.latestNumber()));
    }

    /** Returns true if the table has reached this retirement's number without this retirement. */
    boolean isMissingFrom(RetiredIncarnations retired) {
        return retired.latestNumber() >= retirement && retired.fingerprintOf(retirement) != fingerprint;
    }

    String text() {
        return retirement == 0 ? "" : retirement + ":" + Long.toHexString(fingerprint);
    }

    static SourceLineage parse(String text) {
        String[] parts = text.split(":");
        return parts.length == 2
                ? new SourceLineage(Long.parseLong(parts[0]), Long.parseUnsignedLong(parts[1], 16))
                : NONE;
    }
}
