package io.whorl.internal.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScanBoundsTest {

    @Test
    void a_wider_range_does_not_replace_a_narrower_one() {
        ScanBounds bounds =
                ScanBounds.all(1).within(new byte[] {2}, new byte[] {3}).within(new byte[] {1}, new byte[] {4});

        assertThat(bounds.from()).containsExactly(2);
        assertThat(bounds.to()).containsExactly(3);
    }

    @Test
    void a_prefix_may_end_with_the_highest_byte() {
        assertThat(ScanBounds.all(1).withPrefix(new byte[] {1, -1}).to()).containsExactly(2);
        assertThat(ScanBounds.all(1).withPrefix(new byte[] {-1}).to()).isNull();
    }
}
