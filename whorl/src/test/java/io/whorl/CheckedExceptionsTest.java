package io.whorl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.AsyncBucket;
import io.whorl.api.Bucket;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.Registers;
import io.whorl.support.Waits;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests application code that throws checked exceptions without declaring them, as Kotlin does. */
class CheckedExceptionsTest {
    private final IOException thrown = new IOException("sold out");
    private final Whorl node = Whorl.builder().partitions(4).start();
    private final Bucket<String, Long> stock = node.bucket("stock", Codec.utf8(), Codec.int64());

    @AfterEach
    void close() {
        node.close();
    }

    @SuppressWarnings("unchecked")
    private <R, T extends Throwable> R raise() throws T {
        throw (T) thrown;
    }

    private void assertFails(CompletableFuture<?> future) {
        Waits.await().until(future::isDone);
        assertThatThrownBy(future::join).cause().isSameAs(thrown);
    }

    @Test
    void a_function_fails_its_future_and_leaves_the_key_usable() {
        Registers<String, Long> seats = node.registers("seats", Codec.utf8(), Codec.int64());

        assertFails(stock.async().update("pears", left -> raise()));
        assertFails(stock.async().computeIfAbsent("pears", key -> raise()));
        assertFails(seats.async().update("12A", seat -> raise()));

        assertThat(stock.update("pears", left -> 10L)).isEqualTo(10);
        seats.update("12A", seat -> 1L);
        assertThat(seats.get("12A")).isPresent();
    }

    @Test
    void a_resolver_fails_every_kind_of_read() {
        CausalContext absent = stock.fetch("pears").context();
        stock.put("pears", 1L, absent);
        stock.put("pears", 2L, absent);
        AsyncBucket<String, Long> resolving =
                stock.resolvedBy(siblings -> raise()).async();

        assertFails(resolving.get("pears"));
        assertFails(resolving.getAll(List.of("pears", "plums")));
        assertFails(resolving.scan().page());
    }

    @Test
    void a_codec_fails_like_any_other_codec() {
        stock.put("pears", 1L);
        Bucket<String, Long> broken = node.bucket("stock", Codec.utf8(), new Codec<Long>() {
            @Override
            public byte[] encode(Long value) {
                return raise();
            }

            @Override
            public Long decode(byte[] bytes) {
                return raise();
            }
        });

        assertThatThrownBy(() -> broken.get("pears"))
                .isInstanceOf(CodecException.class)
                .hasCause(thrown);
        assertThatThrownBy(() -> broken.put("pears", 2L))
                .isInstanceOf(CodecException.class)
                .hasCause(thrown);
    }
}
