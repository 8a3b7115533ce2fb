package io.whorl.product;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.Difference;
import io.whorl.api.KeyEvent;
import io.whorl.api.View;
import io.whorl.api.ViewTooLargeException;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries streams and views with codecs, index functions and subscribers that fail. */
class FollowerFailuresTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final TestCluster cluster = TestCluster.builder(1).partitions(1).start();
    private final Bucket<String, String> texts = cluster.node(0).bucket("texts", Codec.utf8(), Codec.utf8());

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    static Stream<Error> errors() {
        return Stream.of(new StackOverflowError(), new NoClassDefFoundError("expected by the test"));
    }

    private static String unlessBad(String text, Error error) {
        if (text.startsWith("bad")) {
            throw error;
        }
        return text;
    }

    private Bucket<String, String> failingWith(Error error) {
        Codec<String> codec =
                Codec.of(Codec.utf8()::encode, bytes -> unlessBad(Codec.utf8().decode(bytes), error));
        return cluster.node(0).bucket("texts", codec, codec);
    }

    private long lagMillis() {
        return cluster.node(0).metrics().gauges().get("follower_lag_millis");
    }

    @ParameterizedTest
    @MethodSource("errors")
    void an_error_of_a_codec_leaves_only_its_key_out_of_a_view(Error error) {
        texts.put("value", "bad");
        assertThatThrownBy(failingWith(error)::view)
                .isInstanceOf(CodecException.class)
                .hasCause(error);

        texts.put("first", "good");
        View<String, String> view = failingWith(error).view();
        texts.putAll(Map.of("bad key", "good", "second", "good"));
        view.awaitCurrent(Waits.LIMIT);

        assertThat(view.asMap()).containsOnlyKeys("first", "second");
    }

    @ParameterizedTest
    @MethodSource("errors")
    void an_error_of_an_index_function_or_its_term_leaves_only_its_key_out_of_the_index(Error error) {
        record Term(String text, Error failure) {
            @Override
            public int hashCode() {
                return unlessBad(text, failure).hashCode();
            }

            @Override
            public boolean equals(Object other) {
                return other instanceof Term term && term.text.equals(text);
            }
        }
        texts.putAll(Map.of("early", "bad", "changed", "good", "kept", "good"));
        View<String, String> view = texts.view();
        Function<String, Map<String, String>> byText = view.indexedBy(text -> unlessBad(text, error));
        Function<Term, Map<String, String>> byTerm = view.indexedBy(text -> new Term(text, error));

        texts.put("changed", "bad");
        view.awaitCurrent(Waits.LIMIT);

        assertThat(view.asMap()).containsOnlyKeys("early", "changed", "kept");
        assertThat(byText.apply("good")).containsOnlyKeys("kept");
        assertThat(byTerm.apply(new Term("good", error))).containsOnlyKeys("kept");
    }

    @Test
    void a_value_that_cannot_be_decoded_is_not_reported_as_a_delete() {
        texts.putAll(Map.of("corrected", "old", "deleted", "old"));
        View<String, String> view = failingWith(new NoClassDefFoundError()).view();
        List<Difference<String, String>> differences = new CopyOnWriteArrayList<>();
        view.subscribe(differences::add);

        texts.putAll(Map.of("corrected", "bad", "deleted", "bad"));
        view.awaitCurrent(Waits.LIMIT);
        assertThat(view.asMap()).isEmpty();
        assertThat(differences).isEmpty();

        texts.put("corrected", "new");
        texts.delete("deleted");
        view.awaitCurrent(Waits.LIMIT);
        assertThat(view.asMap()).isEqualTo(Map.of("corrected", "new"));
        assertThat(differences)
                .containsExactlyInAnyOrder(
                        new Difference<>("corrected", Optional.of("old"), Optional.of("new"), false),
                        new Difference<>("deleted", Optional.of("old"), Optional.empty(), false));
    }

    @Test
    void an_error_of_a_codec_holds_up_no_other_key_of_a_stream_and_ends_with_the_delete() throws Exception {
        RecordingSubscriber<String> subscriber = new RecordingSubscriber<>();
        failingWith(new NoClassDefFoundError()).changes().subscribe(subscriber);

        texts.putAll(Map.of("bad key", "good", "value", "bad"));
        texts.put("other", "good");
        subscriber.awaitMap(Map.of("other", "good"));
        texts.deleteAll(List.of("bad key", "value"));

        await().until(() -> lagMillis() == 0);
    }

    @Test
    void the_bound_of_a_view_counts_what_a_value_takes_once_it_is_decoded() {
        Codec<List<String>> counted = Codec.of(
                list -> Codec.int32().encode(list.size()),
                bytes -> IntStream.range(0, Codec.int32().decode(bytes))
                        .mapToObj(i -> "line " + i)
                        .toList());
        Bucket<String, List<String>> lists = cluster.node(0).bucket("texts", Codec.utf8(), counted);
        cluster.node(0).bucket("texts", Codec.utf8(), Codec.int32()).put("order", 1_000);

        assertThatThrownBy(() -> lists.changes().view(40_000))
                .isInstanceOf(ViewTooLargeException.class)
                .hasMessageContaining("40000 bytes");
        assertThat(lists.changes().view(80_000).asMap().get("order")).hasSize(1_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_value_that_expires_before_its_retry_is_delivered_as_absent(boolean client) throws Exception {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> expired = new CompletableFuture<>();
        BlockingQueue<List<String>> retries = new LinkedBlockingQueue<>();
        Bucket<String, String> followed = client ? cluster.client().bucket("texts", Codec.utf8(), Codec.utf8()) : texts;
        followed.changes().subscribe(event -> {
            if (event instanceof KeyEvent.Changed<String, String> changed) {
                if (entered.complete(null)) {
                    expired.join();
                    throw new IllegalStateException("expected by the test");
                }
                retries.add(changed.now().values());
            }
        });
        texts.put("code", "123456", HOUR);
        entered.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS);

        cluster.advance(HOUR.multipliedBy(2));
        expired.complete(null);

        assertThat(retries.poll(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isEmpty();
    }

    @Test
    void a_value_that_expires_while_the_subscriber_handles_another_is_delivered_as_absent() throws Exception {
        texts.put("first", "123456", HOUR);
        texts.put("second", "123456", HOUR);
        BlockingQueue<List<String>> received = new LinkedBlockingQueue<>();

        texts.changes().fromBeginning().subscribe(event -> {
            if (event instanceof KeyEvent.Changed<String, String> changed) {
                cluster.advance(HOUR.multipliedBy(2));
                received.add(changed.now().values());
            }
        });

        assertThat(received.poll(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).containsExactly("123456");
        assertThat(received.poll(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isEmpty();
    }
}
