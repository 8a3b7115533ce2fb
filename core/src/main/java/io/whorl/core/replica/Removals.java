package io.whorl.core.replica;

import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.function.Predicate;

/**
 * Removals: events that replace values and make none, by exactly the context that they are given. A delete in a bucket where the last write
 * wins replaces all that is held; a removal leaves beside it whatever it has not seen, there too.
 */
final class Removals {
    private final Holdings holdings;
    private final OwnDots own;

    Removals(Holdings holdings, OwnDots own) {
        this.holdings = holdings;
        this.own = own;
    }

    /**
     * Makes a removal.
     *
     * @param replaced what it has seen
     * @param alsoReplaced selects stored values that it replaces as well
     * @return its dot, and what others are to join: what it has seen alone, and not the values that are left here
     */
    Written remove(byte[] key, DotSet replaced, Predicate<Sibling> alsoReplaced) {
        Record held = holdings.records().get(key);
        Dot dot = own.next();
        DotSet context = replaced.minus(own.unmade());
        for (Sibling sibling : held.siblings()) {
            context = alsoReplaced.test(sibling) ? context.add(sibling.dot()) : context;
        }
        DotSet after = holdings.seen().add(dot);
        WriteBatch batch = new WriteBatch();
        holdings.log().add(dot, key, batch);
        holdings.store(key, held, held.fill(holdings.seen()).delete(context, dot), after, batch);
        holdings.commit(batch, after, List.of(new ByteKey(key)));
        own.made();
        DotSet history = context.add(dot);
        return new Written(dot, new Excerpt(new Record(List.of(), history), DotSet.empty()), history);
    }
}
