package io.whorl.internal.request;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.EncryptedCodec;
import io.whorl.api.Codec;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CodecFailureTextTest {
    private static final Map<Integer, byte[]> SECRETS = Map.of(1, new byte[32]);

    private static <V> Encoding<String, V> encoding(Codec<V> values) {
        return new Encoding<>("carts", Codec.utf8(), values, 1024);
    }

    @Test
    void repeats_the_reasons_of_whorls_codecs() {
        byte[] stored = {-1};

        assertThatThrownBy(() -> encoding(Codec.utf8()).decodeKey(stored))
                .hasMessageEndingWith("'carts': the bytes are not UTF-8");
        assertThatThrownBy(() ->
                        encoding(Codec.composite(Codec.utf8(), Codec.utf8())).decode(stored))
                .hasMessageContaining("not a composite key");
        assertThatThrownBy(() ->
                        encoding(EncryptedCodec.of(Codec.utf8(), 1, SECRETS)).decode(stored))
                .hasMessageContaining("not written by an EncryptedCodec");
    }

    @Test
    void names_only_the_class_of_another_exception_even_inside_a_codec_of_whorl() {
        Codec<String> numbers = Codec.of(text -> Codec.int64().encode(Long.valueOf(text)), bytes -> "");
        Codec<String> links = Codec.ofChecked(text -> Codec.utf8().encode(new URI(text).getPath()), bytes -> "");

        assertThatThrownBy(
                        () -> encoding(EncryptedCodec.of(numbers, 1, SECRETS)).value("my password"))
                .hasMessageEndingWith("java.lang.NumberFormatException")
                .hasMessageNotContaining("password");
        assertThatThrownBy(() -> encoding(links).value("my password"))
                .hasMessageEndingWith("java.net.URISyntaxException")
                .hasMessageNotContaining("password");
    }
}
