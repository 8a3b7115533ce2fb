package io.whorl.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamePatternTest {
    @ParameterizedTest
    @CsvSource({
        "ops.shop.internal, *.shop.internal, true",
        "OPS.shop.internal, ops.shop.INTERNAL, true",
        "ops-*.shop.internal, *-1.shop.internal, true",
        "*, node, true",
        "a**, *a, true",
        "ops.shop.internal, shop-*.shop.internal, false",
        "ops.shop.internal, *.nodes.shop.internal, false",
        "*.*.internal, *.nodes.shop.internal, false",
        "spiffe://shop/*, spiffe://shop/node/*, false",
        "*-ops, *-node, false",
        "*, *.shop, false"
    })
    void two_patterns_overlap_if_some_name_matches_both(String first, String second, boolean expected) {
        assertThat(new NamePattern(first).overlaps(new NamePattern(second))).isEqualTo(expected);
        assertThat(new NamePattern(second).overlaps(new NamePattern(first))).isEqualTo(expected);
    }
}
