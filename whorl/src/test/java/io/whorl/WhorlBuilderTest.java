package io.whorl;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class WhorlBuilderTest {

    static Stream<Arguments> invalidOptions() {
        return Stream.of(
                invalid("clusterName", "two words", builder -> builder.clusterName("two words")),
                invalid("clusterName", "1 to 128", builder -> builder.clusterName("")),
                invalid("listen", "70000", builder -> builder.listen("127.0.0.1", 70_000)),
                invalid("listen", "bad host", builder -> builder.listen("bad host", 1)),
                invalid(
                        "listen",
                        "advertise",
                        builder -> builder.listen("0.0.0.0", 0).startAsync()),
                invalid("advertise", "1 to 65535", builder -> builder.advertise("shop-1", 0)),
                invalid(
                        "advertise",
                        "listen",
                        builder -> builder.advertise("shop-1", 7701).startAsync()),
                invalid("contactPoints", "no-port", builder -> builder.contactPoints("no-port")),
                invalid("contactPoints", "1 to 65535", builder -> builder.contactPoints("a:0")),
                invalid("contactPoints", "once", builder -> builder.contactPoints("a:1", "A:1")),
                invalid(
                        "contactPoints",
                        "listen",
                        builder -> builder.contactPoints("a:1").startAsync()),
                invalid("foundingNodes", "0", builder -> builder.foundingNodes(0)),
                invalid(
                        "foundingNodes",
                        "listen",
                        builder -> builder.foundingNodes(3).startAsync()),
                invalid("partitions", "100", builder -> builder.partitions(100)),
                invalid("partitions", "power of two", builder -> builder.partitions(1 << 17)),
                invalid("requestTimeout", "0 s", builder -> builder.requestTimeout(Duration.ZERO)),
                invalid("requestTimeout", "1 h", builder -> builder.requestTimeout(Duration.ofHours(2))),
                invalid("startTimeout", "-1 s", builder -> builder.startTimeout(Duration.ofSeconds(-1))),
                invalid("maxValueSize", "8388608", builder -> builder.maxValueSize((8 << 20) + 1)),
                invalid("lanes", "power of two from 1 to 16", builder -> builder.lanes(0)),
                invalid("zone", "two words", builder -> builder.zone("two words")),
                invalid("weight", "1 to 1000", builder -> builder.weight(0)),
                invalid("movesAtOnce", "1 to 1000", builder -> builder.movesAtOnce(1_001)),
                invalid("moveBandwidth", "at least 1048576 bytes per second", builder -> builder.moveBandwidth(50)),
                invalid("excludeAfter", "1 s", builder -> builder.excludeAfter(Duration.ofMillis(10))));
    }

    private static Arguments invalid(String option, String alsoNamed, Consumer<WhorlBuilder> use) {
        return Arguments.of(option, alsoNamed, use);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("invalidOptions")
    void rejects_an_invalid_option_with_its_name_and_what_was_expected(
            String option, String alsoNamed, Consumer<WhorlBuilder> use) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> use.accept(Whorl.builder()))
                .withMessageStartingWith(option)
                .withMessageContaining(alsoNamed);
    }

    @Test
    void rejects_null_in_the_setter() {
        assertThatNullPointerException()
                .isThrownBy(() -> Whorl.builder().clusterName(null))
                .withMessage("clusterName");
        assertThatNullPointerException()
                .isThrownBy(() -> Whorl.builder().dataDirectory(null))
                .withMessage("dataDirectory");
        assertThatNullPointerException()
                .isThrownBy(() -> Whorl.builder().requestTimeout(null))
                .withMessage("requestTimeout");
        assertThatNullPointerException()
                .isThrownBy(() -> Whorl.builder().callbackExecutor(null))
                .withMessage("callbackExecutor");
    }
}
