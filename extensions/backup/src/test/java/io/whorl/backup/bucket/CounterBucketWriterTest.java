package io.whorl.backup.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.AsyncCounters;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.ReadOptions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the restore of a counter whose first add fails. */
class CounterBucketWriterTest {
    private static final int REPLICAS = 3;

    /** The add that only a stopped coordinator has, and those that have reached a quorum. */
    private long unreplicated;

    private long replicated;
    private Outcome nextFailure;
    private boolean hasReadAllReplicas;

    @ParameterizedTest
    @EnumSource(
            value = Outcome.class,
            names = {"UNKNOWN", "NOT_APPLIED"})
    void the_total_is_added_once(Outcome outcome) {
        nextFailure = outcome;
        BucketWriter writer =
                new BucketWriter.CounterBucketWriter(null, counters(false), REPLICAS, false, InstantSource.system());

        writer.write(
                List.of(new BackupEntry(new byte[] {1}, 0, List.of(Codec.int64().encode(40L)))));

        assertThat(replicated + unreplicated).isEqualTo(40);
        assertThat(hasReadAllReplicas).isEqualTo(outcome == Outcome.UNKNOWN);
    }

    private Counters<ByteBuffer> counters(boolean readsAll) {
        AsyncCounters<ByteBuffer> async = proxy(
                AsyncCounters.class,
                (self, method, arguments) -> method.getName().equals("get")
                        ? CompletableFuture.completedFuture(read(readsAll))
                        : add((Long) arguments[1]));
        return proxy(Counters.class, (self, method, arguments) -> switch (method.getName()) {
            case "with" ->
                counters(arguments[0].equals(ReadOptions.quorum(REPLICAS).strict()));
            case "async" -> async;
            default -> read(readsAll);
        });
    }

    private long read(boolean readsAll) {
        hasReadAllReplicas |= readsAll;
        return replicated + (readsAll ? unreplicated : 0);
    }

    private CompletableFuture<Void> add(long amount) {
        Outcome failure = nextFailure;
        nextFailure = null;
        if (failure == null) {
            replicated += amount;
            return CompletableFuture.completedFuture(null);
        }
        unreplicated += failure == Outcome.UNKNOWN ? amount : 0;
        return CompletableFuture.failedFuture(new NodeClosedException(failure, "the member has stopped"));
    }

    @SuppressWarnings("unchecked")
    private static <T> T proxy(Class<? super T> type, InvocationHandler handler) {
        return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }
}
