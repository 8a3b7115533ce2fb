package io.whorl.cli;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.KeyEvent;
import io.whorl.api.Subscription;
import io.whorl.cli.CommandRunner.Printed;
import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GroupCommandTest {
    @Test
    void lists_resets_and_removes_a_group(@TempDir Path directory) throws IOException {
        try (Whorl node = Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .listen("127.0.0.1", 0)
                .partitions(4)
                .start()) {
            Path config = Files.writeString(directory.resolve("whorl.properties"), "at=" + node.address());
            CommandRunner whorl = CommandRunner.with("--config", config.toString(), "--timeout", "120");
            assertThat(whorl.run("group", "list").err()).contains("there are no groups");
            assertThat(node.buckets()).isEmpty();

            Bucket<String, String> products = node.bucket("products", Codec.utf8(), Codec.utf8());
            products.put("book", "A book");
            List<KeyEvent<String, String>> events = new CopyOnWriteArrayList<>();
            Subscription consumer = products.changes().consume("indexer", events::add);
            consumer.awaitCurrent(Waits.LIMIT);
            await().untilAsserted(() ->
                    assertThat(whorl.run("group", "list").out()).startsWith("products indexer: 1 consumer, lag "));
            assertThat(whorl.run("group", "list", "--json").out()).contains("\"group\":\"indexer\"", "\"lagMillis\":");

            events.clear();
            assertThat(whorl.run("group", "reset", "products", "indexer", "--yes")
                            .code())
                    .isZero();
            await().untilAsserted(() -> assertThat(events).hasAtLeastOneElementOfType(KeyEvent.Changed.class));

            assertThat(whorl.run("group", "remove", "products", "indexer", "--yes")
                            .code())
                    .isZero();
            assertThat(consumer.ended())
                    .failsWithin(Waits.LIMIT)
                    .withThrowableThat()
                    .withMessageContaining("was removed");
            Printed again = whorl.run("group", "remove", "products", "indexer", "--yes");
            assertThat(again.err()).contains("bucket 'products' has no group 'indexer'");
            assertThat(again.code()).isEqualTo(4);
        }
    }
}
