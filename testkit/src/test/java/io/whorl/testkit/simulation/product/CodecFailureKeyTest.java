package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.Registers;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A {@link CodecException} tells its caller the bucket and the key. */
class CodecFailureKeyTest {
    private static final String KEY = "secret";
    private static final Codec<String> BROKEN = Codec.of(text -> null, bytes -> null);

    private static Throwable assertNames(String bucket, ThrowingCallable call) {
        Throwable thrown = catchThrowable(call);
        Throwable failure = thrown instanceof CodecException ? thrown : thrown.getCause();
        assertThat(failure)
                .hasMessageContaining("bucket '" + bucket + "'")
                .isInstanceOfSatisfying(CodecException.class, e -> {
                    assertThat(e.bucket()).contains(bucket);
                    assertThat(e.key()).contains(KEY);
                });
        return failure;
    }

    @Test
    void every_call_on_a_bucket_names_them() {
        VirtualTime.run(world -> {
            BucketOperations whorl = world.startCluster().node(0);
            Bucket<String, String> other = whorl.bucket("other", Codec.utf8(), Codec.utf8());
            whorl.bucket("carts", Codec.utf8(), Codec.utf8()).put(KEY, "book");
            Bucket<String, String> carts = whorl.bucket("carts", Codec.utf8(), BROKEN);

            assertThat(assertNames("carts", () -> carts.get(KEY))).hasMessageNotContaining(KEY);
            assertNames(
                    "carts", () -> world.home().platform().join(carts.async().get(KEY)));
            assertNames("carts", () -> carts.fetch(KEY));
            assertNames("carts", () -> carts.getAll(List.of(KEY)));
            assertNames("carts", () -> carts.put(KEY, "pen"));
            assertNames("carts", () -> carts.putAll(Map.of(KEY, "pen")));
            assertNames("carts", () -> carts.update(KEY, old -> "pen"));
            assertNames("carts", () -> carts.computeIfAbsent(KEY, key -> "pen"));
            assertNames("carts", () -> carts.scan().page());
            assertNames("carts", carts::view);
            assertNames(
                    "carts", () -> other.update("outer", old -> carts.get(KEY).orElseThrow()));
            assertNames(
                    "carts", () -> whorl.bucket("carts", BROKEN, Codec.utf8()).get(KEY));
        });
    }

    @Test
    void registers_and_transactions_name_them() {
        VirtualTime.run(world -> {
            BucketOperations whorl = world.startCluster().node(0);
            whorl.registers("owners", Codec.utf8(), Codec.utf8()).putIfAbsent(KEY, "first");
            Registers<String, String> owners = whorl.registers("owners", Codec.utf8(), BROKEN);

            assertNames("owners", () -> owners.get(KEY));
            assertNames("owners", () -> owners.putIfAbsent(KEY, "second"));
            assertNames("owners", () -> owners.update(KEY, old -> "second"));
            assertNames("owners", () -> whorl.transact(transaction -> transaction.get(owners, KEY)));
        });
    }
}
