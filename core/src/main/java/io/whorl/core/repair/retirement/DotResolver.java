package io.whorl.core.repair.retirement;

import io.whorl.core.message.Message;
import io.whorl.core.version.RetiredIncarnations;

/**
 * Resolves the dot sets in a received message against the table of retired actors. On the wire a dot set carries only
 * the number of a retirement; the table says which actors that number covers.
 */
public final class DotResolver {
    private DotResolver() {}

    /**
     * Returns true if the message refers to a retirement that the table lacks, so the node needs a newer cluster state.
     */
    public static boolean isAhead(Message message, RetiredIncarnations table) {
        return message.newestRetirement() > table.latestNumber();
    }

    /**
     * Returns the message with all its dot sets resolved. The message must not be {@linkplain #isAhead ahead} of the
     * table.
     */
    @SuppressWarnings("unchecked") // mapDots returns a message of the same class
    public static <M extends Message> M resolved(M message, RetiredIncarnations table) {
        return message.newestRetirement() == 0 ? message : (M) message.mapDots(dots -> dots.resolved(table));
    }
}
