package io.whorl.testkit.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.ClusterMessage.DiscoverCluster;
import io.whorl.core.message.Message;
import io.whorl.core.message.value.Failure;
import java.lang.reflect.RecordComponent;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiagnosticTextsTest {
    /** The strings in these messages are addresses, which the protocol compares. */
    private static final Set<Class<?>> MESSAGES_WITH_ADDRESSES =
            Set.of(DiscoverCluster.class, ClusterMessage.StillDiscovering.class, ClusterMessage.Vote.class);

    @Test
    void every_message_with_diagnostic_text_is_stripped() {
        assertThat(leaves(Message.class)
                        .filter(DiagnosticTextsTest::hasText)
                        .filter(type -> !MESSAGES_WITH_ADDRESSES.contains(type)))
                .isNotEmpty()
                .allMatch(DiagnosticTexts::strips, "has an entry in DiagnosticTexts");
    }

    private static boolean hasText(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .anyMatch(component -> component == String.class || component == Failure.class);
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(DiagnosticTextsTest::leaves)
                : Stream.of(type);
    }
}
