package io.whorl.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.feature.changes.FollowScope;
import io.whorl.core.feature.changes.FollowScope.ListingContent;
import io.whorl.core.feature.changes.KeyChange;
import io.whorl.core.meter.MemoryAccount;
import io.whorl.core.replica.ClusterClock;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.SkippedTime;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Sibling;
import io.whorl.internal.feed.FeedClock;
import io.whorl.internal.feed.FollowedBucket;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.Encoding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the listings and siblings of a view, which a cluster causes only after faults. */
class ViewContentsTest {
    private final Encoding<String, String> encoding = new Encoding<>("values", Codec.utf8(), Codec.utf8(), 100);
    private final List<String> differences = new ArrayList<>();
    private final AtomicLong skippedMillis = new AtomicLong();
    private final SkippedTime skipped = new SkippedTime() {
        @Override
        public long totalMillis() {
            return skippedMillis.get();
        }

        @Override
        public long nanosSince(long nanoTime) {
            return Duration.ofMillis(totalMillis()).toNanos();
        }
    };
    private final ViewContents<String, String> contents = new ViewContents<>(
            Platform.system(),
            new FollowedBucket<>(
                    null,
                    1,
                    new BucketDefinition(1, "cities", BucketOptions.defaults()),
                    encoding,
                    null,
                    null,
                    read -> Optional.of(encoding.decode(read.siblings().get(0).value()))),
            new FollowScope(0, 2, new byte[0], true, ListingContent.ALL),
            new FeedClock(Platform.system(), new ClusterClock(System::nanoTime, System::currentTimeMillis, skipped)),
            new ViewCharge(MemoryAccount.unlimited(), Long.MAX_VALUE, true),
            (identity, key, before, after, expired) -> differences.add(key + ": " + before + " to " + after));

    private void deliver(int partition, String key, String value, long counter) {
        Sibling sibling =
                new Sibling(new Dot(new Actor(1, 0, ActorRole.REPLICA), counter), encoding.value(value), 0, 0);
        contents.apply(
                partition, List.of(new KeyChange(encoding.key(key), new ReadResult(List.of(sibling), DotSet.empty()))));
    }

    @Test
    void a_key_leaves_the_term_of_a_sibling_as_soon_as_that_expires() {
        long day = Duration.ofDays(1).toMillis();
        Actor actor = new Actor(1, 0, ActorRole.REPLICA);
        List<Sibling> siblings = List.of(
                new Sibling(new Dot(actor, 2), encoding.value("Oslo"), 2, System.currentTimeMillis() + day),
                new Sibling(new Dot(actor, 1), encoding.value("Rome"), 1, 0));
        contents.apply(0, List.of(new KeyChange(encoding.key("ada"), new ReadResult(siblings, DotSet.empty()))));
        ViewIndex<String, String> byCity = contents.indexBy(city -> city);
        assertThat(byCity.lookUp("Oslo").get("ada")).isEqualTo("Oslo");

        skippedMillis.set(2 * day);
        assertThat(contents.asMap().get("ada")).isEqualTo("Rome");
        assertThat(byCity.lookUp("Oslo").get("ada")).isNull();

        contents.removeExpired();
        assertThat(byCity.lookUp("Rome")).containsOnlyKeys("ada");
    }

    @Test
    void a_listing_removes_the_keys_of_its_partition_that_it_lacks_and_repeats_no_difference() {
        deliver(0, "kept", "Oslo", 1);
        deliver(0, "deleted", "Oslo", 2);
        deliver(0, "rolled back", "Rome", 4);
        deliver(1, "elsewhere", "Oslo", 1);
        Map<String, String> inOslo = contents.indexBy(city -> city).lookUp("Oslo");
        differences.clear();

        contents.beginListing(0);
        deliver(0, "kept", "Oslo", 1);
        deliver(0, "rolled back", "Oslo", 3);
        contents.endListing(0);

        assertThat(differences).containsExactly("rolled back: Rome to Oslo", "deleted: Oslo to null");
        assertThat(contents.asMap()).isEqualTo(inOslo).containsOnlyKeys("kept", "rolled back", "elsewhere");
    }

    @Test
    void a_listing_that_starts_over_forgets_its_earlier_pages() {
        contents.beginListing(0);
        deliver(0, "deleted", "Oslo", 1);
        deliver(0, "kept", "Oslo", 2);

        contents.beginListing(0);
        deliver(0, "kept", "Oslo", 2);
        contents.endListing(0);

        assertThat(contents.asMap()).containsOnlyKeys("kept");
    }

    @Test
    void a_listing_keeps_the_keys_that_it_updates_in_reverse_order() {
        deliver(0, "a", "Oslo", 1);
        deliver(0, "b", "Oslo", 2);
        deliver(0, "deleted", "Oslo", 3);

        contents.beginListing(0);
        deliver(0, "b", "Rome", 4);
        deliver(0, "a", "Rome", 5);
        contents.endListing(0);

        assertThat(contents.asMap()).isEqualTo(Map.of("a", "Rome", "b", "Rome"));
    }
}
