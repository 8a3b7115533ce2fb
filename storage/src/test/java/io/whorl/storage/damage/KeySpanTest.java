package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeySpanTest {
    @Test
    void spans_include_both_ends_and_compare_bytes_without_a_sign() {
        KeySpan common = span(1, 200).intersect(span(200, 255));

        assertThat(common).usingRecursiveComparison().isEqualTo(span(200, 200));
        assertThat(common.isEmpty()).isFalse();
        assertThat(span(1, 127).intersect(span(128, 255)).isEmpty()).isTrue();
    }

    private static KeySpan span(int first, int last) {
        return new KeySpan(new byte[] {(byte) first}, new byte[] {(byte) last});
    }
}
