package io.whorl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.BucketMismatchException;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.KeyTooLargeException;
import io.whorl.api.PartialFailureException;
import io.whorl.api.Sets;
import io.whorl.support.Waits;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the failures of sets speak of sets and elements, and not of the composite keys that store them. */
class SetMessagesTest {
    private final Whorl node = Whorl.builder().requestTimeout(Waits.LIMIT).start();
    private final Sets<String, String> tags = node.sets("tags", Codec.utf8(), Codec.utf8());

    @AfterEach
    void close() {
        node.close();
    }

    private static void assertFails(Class<?> type, String text, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOf(type)
                .hasMessageContaining(text)
                .hasMessageNotContainingAny("sort part", "partition part", "Scan.after");
    }

    @Test
    void every_call_names_an_empty_element() {
        List<Runnable> calls = List.of(
                () -> tags.add("alice", ""),
                () -> tags.addAll("alice", List.of("blue", "")),
                () -> tags.remove("alice", ""),
                () -> tags.contains("alice", ""),
                () -> tags.strict().async().add("alice", ""));
        calls.forEach(call -> assertFails(IllegalArgumentException.class, "the element is empty", call));
    }

    @Test
    void an_element_that_is_too_large_is_named() {
        assertFails(KeyTooLargeException.class, "the element and the key", () -> tags.add("alice", "x".repeat(70_000)));
    }

    @Test
    void an_element_that_cannot_be_decoded_is_named() {
        tags.add("alice", "blue");
        Sets<String, Long> numbers = node.sets("tags", Codec.utf8(), Codec.int64());

        assertFails(
                CodecException.class,
                "could not decode an element",
                () -> numbers.stream("alice").toList());
    }

    @Test
    void a_partial_failure_counts_elements() {
        node.dropBucket("tags");

        assertFails(PartialFailureException.class, "2 elements", () -> tags.addAll("alice", List.of("red", "blue")));
    }

    @Test
    void a_bucket_of_the_wrong_kind_is_described_by_its_use() {
        node.bucket("carts", Codec.utf8(), Codec.utf8());

        assertFails(
                BucketMismatchException.class, "not for sets", () -> node.sets("carts", Codec.utf8(), Codec.utf8()));
        assertFails(BucketMismatchException.class, "sets(..)", () -> node.bucket("tags", Codec.utf8(), Codec.utf8()));
    }
}
