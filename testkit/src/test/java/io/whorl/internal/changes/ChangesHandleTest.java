package io.whorl.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Changes;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.KeyEvent;
import io.whorl.api.Subscription;
import io.whorl.internal.handle.OneNodeFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangesHandleTest extends OneNodeFixture {
    private static final List<String> KEYS = List.of("a1", "a2", "a3", "a4", "a5", "a6");

    private final List<Object> events = new ArrayList<>();
    private String token;

    @Test
    void the_parts_of_a_split_deliver_each_existing_key_with_the_prefix_once() {
        partitions = 4;
        run(() -> {
            KEYS.forEach(key -> texts.put(key, "v"));
            texts.put("b", "v");

            texts.changes().prefix("a").fromBeginning().split(2).forEach(this::drain);

            assertThat(events).containsExactlyInAnyOrderElementsOf(KEYS);
        });
    }

    @Test
    void each_part_resumes_at_its_own_positions_in_the_token_of_the_whole() {
        partitions = 4;
        run(() -> {
            IntStream.range(0, 30).forEach(i -> texts.put("old" + i, "v"));
            String whole = tokenOf(texts.changes());
            KEYS.forEach(key -> texts.put(key, "v"));

            texts.changes().after(whole).split(4).forEach(this::drain);

            assertThat(events).containsExactlyInAnyOrderElementsOf(KEYS);
        });
    }

    @Test
    void the_token_of_a_prefix_does_not_resume_other_keys() {
        run(() -> {
            String narrow = tokenOf(texts.changes().prefix("a"));

            assertThatThrownBy(() -> drain(texts.changes().after(narrow))).hasMessageContaining("another prefix");
        });
    }

    @Test
    void a_partition_key_belongs_to_one_part_of_a_split_stream_or_scan() {
        partitions = 4;
        run(() -> {
            Bucket<CompositeKey<String, String>, String> lines =
                    cluster.node(0).bucket("lines", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.utf8());
            for (String key : KEYS) {
                lines.put(CompositeKey.of(key, "1"), "v");
                lines.changes().fromBeginning().split(2).forEach(part -> drain(part.prefix(CompositeKey.of(key))));

                assertThat(lines.scan().split(2))
                        .map(part -> part.prefix(CompositeKey.of(key)).count())
                        .containsExactlyInAnyOrder(0L, 1L);
            }

            assertThat(events).hasSameSizeAs(KEYS);
        });
    }

    @Test
    void a_dropped_bucket_ends_its_stream_with_missed() {
        run(() -> {
            texts.changes().subscribe(this::record);

            cluster.node(0).dropBucket("texts");
            world.sleep(LIMIT);

            assertThat(events).containsExactly("missed");
        });
    }

    private <K> void drain(Changes<K, String> changes) {
        try (Subscription subscription = changes.subscribe(this::record)) {
            subscription.awaitCurrent(LIMIT);
        }
    }

    private String tokenOf(Changes<String, String> changes) throws InterruptedException {
        Subscription subscription = changes.subscribe(this::record);
        world.await("a token is published", () -> token != null);
        subscription.close();
        return token;
    }

    private void record(KeyEvent<?, ?> event) {
        if (event instanceof KeyEvent.Reached<?, ?> reached) {
            token = reached.token();
        } else {
            events.add(event instanceof KeyEvent.Changed<?, ?> changed ? changed.key() : "missed");
        }
    }
}
