package io.whorl.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import java.util.List;
import org.junit.jupiter.api.Test;

class EncodingTest {

    @Test
    void the_store_shares_no_array_with_the_application() {
        Codec<byte[]> identity = Codec.of(bytes -> bytes, bytes -> bytes);
        Encoding<byte[], byte[]> encoding = new Encoding<>("b", identity, identity, 10);
        byte[] array = {1};

        List<byte[]> copies = List.of(
                encoding.key(array),
                encoding.prefix(array),
                encoding.value(array, array),
                encoding.decodeKey(array),
                encoding.decode(array));
        array[0] = 2;

        assertThat(copies).allMatch(copy -> copy[0] == 1);
    }

    @Test
    void a_key_that_cannot_be_decoded_is_reported_as_a_copy() {
        Encoding<Long, Long> encoding = new Encoding<>("b", Codec.int64(), Codec.int64(), 10);
        byte[] key = {1};

        assertThat(encoding.keyOrBytes(key)).isEqualTo(key).isNotSameAs(key);
        assertThatThrownBy(() -> encoding.decodeKey(key))
                .isInstanceOfSatisfying(
                        CodecException.class,
                        e -> assertThat(e.key().orElseThrow()).isEqualTo(key).isNotSameAs(key));
    }
}
