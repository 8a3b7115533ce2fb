package io.whorl.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.internal.platform.Platform;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an admission that is at its limit, with a clock that advances only while the caller waits. */
class TransactionAdmissionTest {
    private static final long SECOND = 1_000_000_000L;

    private long now;
    private long distance;
    private Runnable whileWaiting = () -> {};
    private final TransactionAdmission admission = new TransactionAdmission(
            (Platform) Proxy.newProxyInstance(
                    Platform.class.getClassLoader(), new Class<?>[] {Platform.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("parkNanos")) {
                            now += (Long) arguments[1];
                            whileWaiting.run();
                        }
                        return now;
                    }),
            () -> distance);

    @BeforeEach
    void fill() {
        for (int i = 0; i < 16; i++) {
            assertThat(admission.admit(0)).isTrue();
        }
        assertThat(admission.admit(0)).isFalse();
    }

    @Test
    void requests_that_all_hang_do_not_keep_another_transaction_out() {
        assertThat(admission.admit(SECOND)).isTrue();
    }

    @Test
    void the_slow_commits_of_a_cold_start_do_not_excuse_an_overload() {
        for (int i = 0; i < 16; i++) {
            admission.leave();
        }
        admission.onCommit(2 * SECOND, 5 * SECOND, true);
        for (int i = 0; i < 100; i++) {
            assertThat(admission.admit(0)).isTrue();
            admission.onCoordinatedCommit(SECOND / 10);
        }

        for (int i = 0; i < 20; i++) {
            admission.onCommit(SECOND, 5 * SECOND, false);
        }

        assertThat(admission.admit(0)).isFalse();
    }

    @Test
    void only_slow_reads_in_a_row_show_a_distance() {
        for (int i = 0; i < 11; i++) {
            admission.onUnloadedRead(i % 4 == 3 ? 1_000 : SECOND / 4);
        }
        assertThat(admission.admit(0)).isFalse();

        admission.onUnloadedRead(SECOND / 4);
        assertThat(admission.admit(0)).isTrue();
    }

    @Test
    void fast_reads_raise_the_limit_only_while_no_commit_is_slow() {
        admission.onCommit(2 * SECOND, 5 * SECOND, false);
        whileWaiting = () -> {
            admission.enter();
            admission.leave();
            admission.onCommitWithoutRequest(1_000, 5 * SECOND);
        };

        assertThat(admission.admit(SECOND)).isFalse();
        assertThat(admission.admit(2 * SECOND)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 21", "70, 121", "300, 21"})
    void a_burst_is_large_only_if_distance_explains_the_slow_requests(int distanceMillis, int more) {
        distance = distanceMillis * SECOND / 1_000;
        for (int i = 0; i < 4; i++) {
            admission.onUnloadedRead(SECOND / 14);
        }

        for (int i = 0; i < more; i++) {
            assertThat(admission.admit(0)).isTrue();
        }
        assertThat(admission.admit(0)).isFalse();
    }
}
