package io.whorl.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.feature.register.LockLease;
import io.whorl.internal.handle.OneNodeFixture;
import io.whorl.internal.platform.Platform;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ShareLeaseTest extends OneNodeFixture {

    @Test
    void a_call_that_outlasts_the_handover_of_its_share_is_late_despite_a_renewal() {
        run(() -> {
            Platform platform = followed().platform();
            ShareLease lease = new ShareLease(platform, new LockLease(1, LIMIT.toNanos(), platform.nanoTime()));
            lease.enter(new byte[] {'k'});

            lease.giveUp();
            world.sleep(Duration.ofSeconds(1));
            lease.renew(2, platform.nanoTime());
            lease.exit();

            assertThat(lease.wasLastCallLate()).isTrue();
        });
    }
}
