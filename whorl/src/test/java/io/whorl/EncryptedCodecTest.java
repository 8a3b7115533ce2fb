package io.whorl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.CompositeKey;
import io.whorl.support.Waits;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class EncryptedCodecTest {
    private static final byte[] OLD = secret(1);
    private static final byte[] NEW = secret(2);

    private static byte[] secret(int seed) {
        byte[] secret = new byte[32];
        Arrays.fill(secret, (byte) seed);
        return secret;
    }

    @Test
    void values_round_trip_and_equal_values_encrypt_differently() {
        Codec<String> codec = EncryptedCodec.of(Codec.utf8(), 7, Map.of(7, OLD));
        byte[] first = codec.encode("grüße");
        assertThat(codec.decode(first)).isEqualTo("grüße");
        assertThat(codec.encode("grüße")).isNotEqualTo(first);
        assertThat(codec.decode(codec.encode(""))).isEmpty();
    }

    @Test
    void detects_any_changed_byte() {
        Codec<String> codec = EncryptedCodec.of(Codec.utf8(), 7, Map.of(7, OLD, 6, OLD));
        byte[] whole = codec.encode("value");
        for (int i = 0; i < whole.length; i++) {
            byte[] changed = whole.clone();
            changed[i] ^= 1;
            assertThatThrownBy(() -> codec.decode(changed))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageMatching(
                            "the value was (changed|encrypted with secret|not written by an EncryptedCodec).*");
        }
        assertThatThrownBy(() -> codec.decode(new byte[0])).hasMessageContaining("not written by an EncryptedCodec");
    }

    @Test
    void a_secret_is_rotated_in_two_steps_while_all_values_stay_readable() {
        Codec<String> before = EncryptedCodec.of(Codec.utf8(), 1, Map.of(1, OLD));
        Codec<String> prepared = EncryptedCodec.of(Codec.utf8(), 1, Map.of(1, OLD, 2, NEW));
        Codec<String> changed = EncryptedCodec.of(Codec.utf8(), 2, Map.of(1, OLD, 2, NEW));
        assertThat(changed.decode(before.encode("value"))).isEqualTo("value");
        assertThat(prepared.decode(changed.encode("value"))).isEqualTo("value");
        assertThatThrownBy(() -> before.decode(changed.encode("value")))
                .hasMessageContaining("encrypted with secret 2, but only [1] are known");
    }

    @Test
    void validates_the_secrets() {
        assertThatThrownBy(() -> EncryptedCodec.of(Codec.utf8(), 2, Map.of(1, OLD)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("current was 2");
        assertThatThrownBy(() -> EncryptedCodec.of(Codec.utf8(), 1, Map.of(1, new byte[16])))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("has 16 bytes; expected 32");
    }

    @Test
    void a_bucket_stores_encrypted_values_and_rejects_encrypted_keys() {
        try (Whorl node = Whorl.builder().requestTimeout(Waits.LIMIT).start()) {
            Codec<String> codec = EncryptedCodec.of(Codec.utf8(), 1, Map.of(1, OLD));
            Bucket<String, String> cards = node.bucket("cards", Codec.utf8(), codec);
            cards.put("alice", "4111");
            assertThat(cards.get("alice")).contains("4111");
            Bucket<String, String> others =
                    node.bucket("cards", Codec.utf8(), EncryptedCodec.of(Codec.utf8(), 1, Map.of(1, NEW)));
            assertThatThrownBy(() -> others.get("alice"))
                    .isInstanceOf(CodecException.class)
                    .hasMessageContaining("could not decode");
            assertThatThrownBy(() -> node.bucket("cards", codec, codec))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("keys cannot be encrypted");
        }
    }

    @Test
    void the_codec_is_rejected_wherever_its_bytes_would_be_part_of_a_key() {
        Codec<String> plain = Codec.utf8();
        Codec<String> secret = EncryptedCodec.of(plain, 1, Map.of(1, OLD));
        try (Whorl node = Whorl.builder().requestTimeout(Waits.LIMIT).start()) {
            List<ThrowingCallable> uses = List.of(
                    () -> node.sets("a", plain, secret),
                    () -> node.sets("b", secret, plain),
                    () -> node.bucket("c", Codec.composite(secret, plain), plain),
                    () -> node.bucket("d", Codec.composite(plain, Codec.composite(plain, secret)), plain),
                    () -> node.counters("e", Codec.composite(plain, secret)),
                    () -> node.registers("f", Codec.composite(plain, secret), plain));
            for (ThrowingCallable use : uses) {
                assertThatThrownBy(use)
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("keys cannot be encrypted");
            }
            assertThat(node.buckets()).isEmpty();

            Bucket<String, CompositeKey<String, String>> pairs =
                    node.bucket("g", plain, Codec.composite(plain, secret));
            pairs.put("k", CompositeKey.of("alice", "4111"));
            assertThat(pairs.get("k")).contains(CompositeKey.of("alice", "4111"));
        }
    }
}
