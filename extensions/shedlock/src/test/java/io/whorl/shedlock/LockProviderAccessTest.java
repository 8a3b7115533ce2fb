package io.whorl.shedlock;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whorl.Tls;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.AccessDeniedException;
import io.whorl.api.Codec;
import io.whorl.support.Waits;
import io.whorl.transport.tls.TestAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rights that a client needs to lock jobs. */
@Tag("slow")
class LockProviderAccessTest {
    private static WhorlBuilder builder(TestAuthority authority, String name) {
        Path certificate = authority.write(name + ".pem", authority.sign("CN=" + name));
        return Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .tls(Tls.pem(certificate).members("node"));
    }

    @Test
    void a_client_that_may_not_create_the_bucket_learns_the_command_that_does(@TempDir Path directory) {
        TestAuthority authority = new TestAuthority(directory, "shop");
        Path access = authority.write("access", "jobs read,write shedlock\n");
        try (Whorl node = builder(authority, "node")
                        .listen("127.0.0.1", 0)
                        .partitions(1)
                        .access(access)
                        .start();
                WhorlClient client =
                        builder(authority, "jobs").contactPoints(node.address()).connect()) {
            assertThatExceptionOfType(AccessDeniedException.class)
                    .isThrownBy(() -> new WhorlLockProvider(client, "shedlock"))
                    .withMessageContaining("whorl bucket create shedlock --registers")
                    .withMessageContaining("lacks the right operate");

            node.registers("shedlock", Codec.utf8(), Codec.utf8());

            LockConfiguration job = new LockConfiguration(Instant.EPOCH, "nightly", Duration.ofHours(1), Duration.ZERO);
            new WhorlLockProvider(client, "shedlock").lock(job).orElseThrow().unlock();
        }
    }
}
