package io.whorl.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.testing.ReplicaPairFixture;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetirementRulesTest extends ReplicaPairFixture {
    private final DotSet first = peer.write(KEY, PUT, 1).history();
    private final DotSet both = peer.write(KEY, PUT, 2).history();
    private final DotSet retired = DotSet.ofRetired(RETIRED.latestNumber(), RETIRED);

    @Test
    void a_retirement_mark_confirms_no_single_dot() {
        assertThat(RetirementRules.accepts(first, both, RETIRED)).isTrue();
        assertThat(RetirementRules.accepts(first, retired, RETIRED)).isFalse();
    }

    @Test
    void the_fingerprint_covers_the_dots_the_mark_and_the_unseen_context_of_each_key() {
        assertThat(List.of(
                        fingerprint(first, Map.of()),
                        fingerprint(both, Map.of()),
                        fingerprint(retired, Map.of()),
                        fingerprint(DotSet.ofRetired(8, RETIRED.with(8, List.of(5L))), Map.of()),
                        fingerprint(first, Map.of(new ByteKey(KEY), both)),
                        fingerprint(first, Map.of(new ByteKey(OTHER_KEY), both))))
                .doesNotHaveDuplicates();
    }

    private static long fingerprint(DotSet seen, Map<ByteKey, DotSet> contexts) {
        return RetirementRules.fingerprint(ID, seen, contexts, incarnation -> true);
    }
}
