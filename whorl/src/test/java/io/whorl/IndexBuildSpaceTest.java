package io.whorl;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Index;
import io.whorl.api.IndexField;
import io.whorl.support.CapturedLog;
import io.whorl.support.Waits;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class IndexBuildSpaceTest {
    private static final IndexField<String> TAGS = IndexField.text("/tags");

    @Test
    @Tag("slow")
    void a_build_that_does_not_fit_leaves_room_for_puts_and_continues_after_deletes() {
        String article = IntStream.range(0, 200)
                .mapToObj(tag -> "\"" + tag + "\"")
                .collect(Collectors.joining(",", "{\"tags\":[", "]}"));
        try (CapturedLog log = new CapturedLog();
                Whorl node = Whorl.builder()
                        .partitions(1)
                        .maxInMemoryBytes(4 << 20)
                        .requestTimeout(Waits.LIMIT)
                        .start()) {
            Bucket<Integer, String> articles = node.bucket("articles", Codec.int32(), Codec.utf8());
            IntStream.range(0, 500).forEach(key -> articles.put(key, article));

            Index<String, Integer, String> byTag = articles.index(TAGS);
            Waits.await()
                    .until(() -> byTag.progress() == 1
                            || log.text().contains("no space to build an index of bucket 'articles'"));

            assertThat(byTag.progress()).isLessThan(1);
            articles.put(500, article);

            IntStream.range(0, 450).forEach(articles::delete);
            byTag.awaitBuilt(Waits.LIMIT);
            assertThat(byTag.find("7").count()).isEqualTo(51);
        }
    }
}
