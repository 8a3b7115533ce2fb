package io.whorl.core.version;

import java.util.Objects;

/**
 * Who makes dots: one node, in one run of its process, in one stint as a holder, in one role. An actor never continues
 * after a restart, a restore or a wiped disk, so nothing about its counter needs to survive one.
 *
 * @param run the random 64-bit number that the node drew when its process started; ordered as unsigned
 * @param stint how often, within the run, the node has become a holder of this replica, or has begun to rebuild it; not
 *     negative
 * @param role the role it writes in
 */
public record Actor(long run, int stint, Role role) implements Comparable<Actor> {
    /**
     * Checks the parts.
     *
     * @throws IllegalArgumentException if the stint is negative
     */
    public Actor {
        Objects.requireNonNull(role, "role");
        if (stint < 0) {
            throw new IllegalArgumentException("stint " + stint + " is negative; stints count from 0");
        }
    }

    /** Orders by run (unsigned), then stint, then role. */
    @Override
    public int compareTo(Actor other) {
        int byRun = Long.compareUnsigned(run, other.run);
        if (byRun != 0) {
            return byRun;
        }
        int byStint = Integer.compare(stint, other.stint);
        return byStint != 0 ? byStint : role.compareTo(other.role);
    }

    /** Stint and role in one number, which orders the actors of one run. */
    long part() {
        return stint * 2L + (role == Role.REPLICA ? 0 : 1);
    }

    static Actor of(long run, long part) {
        return new Actor(run, (int) (part >>> 1), (part & 1) == 0 ? Role.REPLICA : Role.FALLBACK);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Actor that && run == that.run && stint == that.stint && role == that.role;
    }

    /** Equal in every JVM: the default of a record would use the role's identity hash. */
    @Override
    public int hashCode() {
        return (31 * Long.hashCode(run) + stint) * 2 + role.ordinal();
    }

    /** Short: the run in hexadecimal, {@code .stint} unless 0, and {@code f} for a fallback. */
    @Override
    public String toString() {
        String text = Long.toHexString(run);
        if (stint != 0) {
            text += "." + stint;
        }
        return role == Role.FALLBACK ? text + "~f" : text;
    }
}
