package io.whorl.api;

import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Data of one bucket that is lost, or would be. Immutable.
 *
 * <p>The copy of a former replica node is outdated and does not count. If such a node is left, older values of these keys can survive.
 *
 * @param bucket the bucket's name
 * @param partitions how many of its partitions it concerns
 * @param keys about how many keys they have: as many as their holders said that they had when they were last heard, or as follows from
 *     what other partitions of the bucket have. Empty if nobody knows; never 0
 * @param copies what is left of them
 * @param holders who has, or had, the copies that are meant: members by id
 */
public record DataLoss(String bucket, int partitions, OptionalLong keys, CopiesLeft copies, List<String> holders) {

    /** Checks that nothing is missing, and copies the list. */
    public DataLoss {
        Objects.requireNonNull(bucket, "bucket");
        Objects.requireNonNull(keys, "keys");
        Objects.requireNonNull(copies, "copies");
        holders = List.copyOf(holders);
    }

    /** One line for a log. */
    @Override
    public String toString() {
        String what = "bucket '" + bucket + "': "
                + (keys.isPresent() ? "about " + keys.getAsLong() : "an unknown number of") + " keys in " + partitions
                + " partitions ";
        return switch (copies) {
            case NONE -> what + "are lost with node " + String.join(", ", holders) + ", which had the last copy";
            case OUT_OF_REACH ->
                what + "have no other copy within reach: those left are on node " + String.join(", ", holders)
                        + ", which does not answer";
            case ONE -> what + "have one copy, and no other";
        };
    }
}
