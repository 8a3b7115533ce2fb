package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Bucket;
import io.whorl.api.Index;
import io.whorl.api.IndexField;
import io.whorl.api.Scan;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * A query of {@link IndexScenario}, and what it has to return.
 *
 * @param to exclusive
 */
record TermQuery(IndexField<?> field, int from, int to, boolean descending, int pageSize) {

    static TermQuery draw(SplitMixRandom random) {
        int from = random.below(IndexedDocument.TERMS);
        return new TermQuery(
                random.chance(0.7) ? IndexedDocument.NUMBERS : IndexedDocument.TAG,
                from,
                from + 1 + (random.chance(0.4) ? 0 : random.below(IndexedDocument.TERMS - from)),
                random.chance(0.4),
                2 + random.below(12));
    }

    /** Creates the index if it is missing. */
    Scan<String, IndexedDocument> scan(Bucket<String, IndexedDocument> bucket) {
        Scan<String, IndexedDocument> scan = field.equals(IndexedDocument.TAG)
                ? scan(bucket.index(IndexedDocument.TAG), digit -> Character.toString('0' + digit))
                : scan(bucket.index(IndexedDocument.NUMBERS), Integer::valueOf);
        return (descending ? scan.descending() : scan).pageSize(pageSize);
    }

    private <T> Scan<String, IndexedDocument> scan(Index<T, String, IndexedDocument> index, IntFunction<T> term) {
        return to == from + 1
                ? index.find(term.apply(from))
                : index.from(term.apply(from)).to(term.apply(to)).scan();
    }

    /** Returns the term at which a key with these values is returned, or empty if it does not match. */
    Optional<Integer> firstTerm(List<IndexedDocument> values) {
        return values.stream()
                .flatMap(value -> value.terms(field).stream())
                .filter(term -> term >= from && term < to)
                .min(descending ? Comparator.reverseOrder() : Comparator.naturalOrder());
    }

    /** Returns the keys that match, in the order of the results. */
    List<String> expectedKeys(Map<String, List<IndexedDocument>> valuesByKey) {
        Comparator<String> ascending = Comparator.<String, Integer>comparing(
                        key -> firstTerm(valuesByKey.get(key)).orElseThrow())
                .thenComparing(Comparator.naturalOrder());
        return valuesByKey.keySet().stream()
                .filter(key -> firstTerm(valuesByKey.get(key)).isPresent())
                .sorted(descending ? ascending.reversed() : ascending)
                .toList();
    }
}
