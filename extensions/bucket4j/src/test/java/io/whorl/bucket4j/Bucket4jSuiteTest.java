package io.whorl.bucket4j;

import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.tck.AbstractDistributedBucketTest;
import io.github.bucket4j.tck.ProxyManagerSpec;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs Bucket4j's own test suite. Its tests run concurrently, because several take five seconds by design. Its tests of
 * expiry sleep, and fail on a stalled machine, so they check something only with {@code -Dbucket4j.expiry=true};
 * {@link WhorlProxyManagerTest} skips time instead.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class Bucket4jSuiteTest extends AbstractDistributedBucketTest {
    private static TestCluster cluster;

    private static final class SuiteBuilder
            extends AbstractProxyManagerBuilder<String, WhorlProxyManager, SuiteBuilder> {
        @Override
        public SuiteBuilder requestTimeout(Duration timeout) {
            return super.requestTimeout(Waits.LIMIT); // the few seconds that the suite asks for do not survive a stall
        }

        @Override
        public WhorlProxyManager build() {
            return new WhorlProxyManager(cluster.node(0), "rate-limits", getClientSideConfig());
        }

        @Override
        public boolean isExpireAfterWriteSupported() {
            return true;
        }
    }

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.builder(3).partitions(4).requestTimeout(Waits.LIMIT).start();
        specs = List.of(new ProxyManagerSpec<String, WhorlProxyManager, SuiteBuilder>(
                "Whorl",
                Boolean.getBoolean("bucket4j.expiry"),
                () -> UUID.randomUUID().toString(),
                SuiteBuilder::new));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }
}
