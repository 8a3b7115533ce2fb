package io.whorl.core.feature.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.message.consensus.Term;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordDigestsTest {

    @Test
    void a_digest_matches_only_the_same_change_with_the_same_value_and_attributes() {
        Term term = new Term(1, 1, 1);
        byte[] value = {1};
        RegisterRecord record = new RegisterRecord(term, 1, 1, value);
        RegisterRecord digest = RecordDigests.of(record);

        assertThat(RecordDigests.matches(digest, record.withTerm(new Term(1, 2, 1))))
                .isTrue();
        assertThat(List.of(
                        new RegisterRecord(term, 2, 2, value),
                        new RegisterRecord(term, 1, 1, new byte[] {2}),
                        new RegisterRecord(term, 1, 1, value, RegisterAttributes.INTENT)))
                .noneMatch(other -> RecordDigests.matches(digest, other));
    }
}
