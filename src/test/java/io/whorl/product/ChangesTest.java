package io.whorl.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Changes;
import io.whorl.api.Codec;
import io.whorl.api.Subscription;
import io.whorl.testkit.TestCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries change streams as an application does, on nodes and through a client. */
@Tag("slow")
class ChangesTest {
    private final TestCluster cluster = TestCluster.builder(4).partitions(16).start();
    private final RecordingSubscriber<String> subscriber = new RecordingSubscriber<>();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private Bucket<String, String> on(int node) {
        return cluster.node(node).bucket("flags", Codec.utf8(), Codec.utf8());
    }

    private Bucket<String, String> follower(boolean client) {
        on(0);
        return client ? cluster.client().bucket("flags", Codec.utf8(), Codec.utf8()) : on(1);
    }

    private static Map<String, String> entries(String prefix, int count, String value) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> prefix + i, i -> value));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delivers_the_puts_and_deletes_after_the_subscription_and_none_before(boolean client) throws Exception {
        on(0).putAll(entries("old", 50, "v"));
        follower(client).changes().subscribe(subscriber);

        on(2).putAll(entries("new", 50, "v"));
        subscriber.awaitMap(entries("new", 50, "v"));
        on(3).deleteAll(entries("new", 50, "v").keySet());

        subscriber.awaitMap(Map.of());
        assertThat(subscriber.changed()).allMatch(key -> key.startsWith("new"));
        assertThat(subscriber.missedEvents()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void from_the_beginning_delivers_what_exists_with_the_prefix_including_large_values(boolean client)
            throws Exception {
        Map<String, String> expected = new HashMap<>(entries("a", 60, "v".repeat(200_000)));
        expected.forEach(on(0)::put);
        on(0).putAll(entries("b", 40, "v"));
        on(0).put("a-deleted", "v");
        on(0).delete("a-deleted");
        cluster.awaitConvergence();

        follower(client).changes().prefix("a").fromBeginning().subscribe(subscriber);
        subscriber.awaitMap(expected);
        expected.put("a-later", "w".repeat(200_000));
        on(0).put("b-later", "w");
        on(0).put("a-later", expected.get("a-later"));

        subscriber.awaitMap(expected);
        assertThat(subscriber.changed()).doesNotContain("a-deleted");
    }

    @Test
    void the_parts_of_a_split_receive_each_key_once_and_keep_their_own_tokens() throws Exception {
        List<Changes<String, String>> parts = on(1).changes().split(3);
        RecordingSubscriber<String> first = new RecordingSubscriber<>();
        parts.get(0).subscribe(first.andThen(subscriber));
        parts.subList(1, 3).forEach(part -> part.subscribe(subscriber));

        on(0).putAll(entries("k", 100, "v"));

        subscriber.awaitMap(entries("k", 100, "v"));
        assertThat(first.map().size()).isBetween(1, 99);
        String token = first.nextToken();
        assertThatThrownBy(() -> parts.get(1).after(token)).hasMessageContaining("another part");
        assertThatThrownBy(() -> on(1).changes().after(token).subscribe(subscriber))
                .hasMessageContaining("only a part of the partitions");
    }

    @Test
    void rejects_tokens_that_are_damaged_or_of_another_bucket_or_prefix() throws Exception {
        on(1).changes().prefix("a").subscribe(subscriber);
        String token = subscriber.nextToken();
        Changes<String, String> changes = on(1).changes();

        for (String damaged :
                List.of("", "?", "AAAA", token.substring(1), token.substring(0, token.length() - 2), "B" + token)) {
            assertThatThrownBy(() -> changes.after(damaged))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("it is damaged");
        }
        assertThatThrownBy(() -> cluster.node(1)
                        .bucket("other", Codec.utf8(), Codec.utf8())
                        .changes()
                        .after(token))
                .hasMessageContainingAll("another bucket", "fromBeginning()");
        assertThatThrownBy(() -> changes.after(token).subscribe(subscriber)).hasMessageContaining("another prefix");
    }

    @Test
    void metrics_count_the_followers_until_they_are_closed() throws Exception {
        Subscription subscription = on(1).changes().subscribe(subscriber);
        on(0).putAll(entries("k", 50, "v"));
        subscriber.awaitMap(entries("k", 50, "v"));

        assertThat(cluster.node(1).metrics().gauges())
                .containsEntry("followers", 1L)
                .containsKey("follower_lag_millis");
        assertThat(cluster.node(1).metrics().counters().get("changes_sent")).isPositive();
        subscription.close();
        assertThat(cluster.node(1).metrics().gauges()).containsEntry("followers", 0L);
    }

    @Test
    void a_dropped_bucket_ends_the_subscription_with_missed() throws Exception {
        on(1).changes().subscribe(subscriber);

        cluster.node(0).dropBucket("flags");

        subscriber.await(() -> subscriber.hasMissed("any"));
    }
}
