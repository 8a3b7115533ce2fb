package io.whorl.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Difference;
import io.whorl.api.Subscription;
import io.whorl.api.View;
import io.whorl.core.message.ClientMessage;
import io.whorl.internal.handle.OneNodeFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LiveViewTest extends OneNodeFixture {
    private final List<String> differences = new ArrayList<>();
    private boolean isFailing;

    @Test
    void a_view_and_a_near_cache_follow_the_writes_that_the_log_has_lost_during_an_outage() {
        run(() -> {
            List.of("a", "b", "c", "d", "e", "f").forEach(key -> texts.put(key, "old"));
            Bucket<String, String> remote =
                    world.newMachine().connect(cluster).bucket("texts", Codec.utf8(), Codec.utf8());
            View<String, String> view = remote.changes().view();
            Bucket<String, String> cached = remote.cached(10, Duration.ofDays(1));
            assertThat(cached.get("a")).contains("old");
            cluster.network().conditions().lostMessages = (to, message) -> message instanceof ClientMessage.Call;
            world.sleep(Duration.ofSeconds(30));
            texts.deleteAll(List.of("a", "c", "f"));
            texts.put("d", "new");
            world.sleep(Duration.ofMinutes(2));

            cluster.network().conditions().lostMessages = (to, message) -> false;
            world.sleep(Duration.ofSeconds(30));

            assertThat(view.asMap()).isEqualTo(Map.of("b", "old", "d", "new", "e", "old"));
            assertThat(cached.get("a")).isEmpty();
        });
    }

    @Test
    void a_difference_that_replaces_a_failed_one_begins_at_the_last_handled_value() {
        run(() -> {
            texts.put("k", "1");
            View<String, String> view = texts.changes().view();
            Subscription subscription = view.subscribe(this::record);
            isFailing = true;
            texts.put("k", "2");
            world.sleep(LIMIT);
            texts.put("k", "3");
            world.sleep(LIMIT);

            isFailing = false;
            subscription.awaitCurrent(LIMIT.multipliedBy(2));

            assertThat(differences).containsExactly("1 to 3");
        });
    }

    @ParameterizedTest
    @CsvSource({"false, 2 to 4", "true, 1 to 4"})
    void the_changes_during_a_call_are_combined_with_what_it_has_not_handled(boolean callFails, String last) {
        run(() -> {
            texts.put("k", "1");
            View<String, String> view = texts.changes().view();
            view.subscribe(difference -> {
                boolean isFirst = difference.after().orElseThrow().equals("2");
                isFailing = isFirst && callFails;
                if (isFirst) {
                    for (String value : List.of("3", "4")) {
                        texts.put("k", value);
                        view.awaitCurrent(LIMIT);
                    }
                }
                record(difference);
            });

            texts.put("k", "2");
            world.sleep(LIMIT);

            assertThat(differences).endsWith(last);
        });
    }

    @Test
    void a_view_follows_a_put_that_replaces_siblings() {
        run(() -> {
            putSiblings("k", "older", "newer");
            View<String, String> view = texts.changes().view();

            texts.put("k", "last");
            view.awaitCurrent(LIMIT);

            assertThat(view.asMap()).containsEntry("k", "last");
        });
    }

    private void record(Difference<String, String> difference) {
        if (isFailing) {
            throw new IllegalStateException("the test rejects a difference");
        }
        differences.add(
                difference.before().orElseThrow() + " to " + difference.after().orElseThrow());
    }
}
