package io.whorl.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.TestSeeds;
import io.whorl.testkit.simulation.product.ProgressLoad;
import io.whorl.testkit.simulation.product.ProgressLoad.AppInstance;
import io.whorl.testkit.simulation.product.ProgressLoad.LoadLayout;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the registry in the simulator. All instances keep asking for one lock, on a slow network. */
@Tag("slow")
class LockRegistrySeedsTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration WORK = Duration.ofMillis(200);

    private int holders;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource(TestSeeds.SOURCE)
    void every_instance_gets_the_lock_and_holds_it_alone(long seed) {
        VirtualTime.run(seed, world -> {
            ProgressLoad load = new ProgressLoad(world, LoadLayout.draw(world), whorl -> whorl.locks("spring-locks"));
            for (AppInstance instance : load.instances()) {
                Lock lock = new WhorlLockRegistry(instance.whorl().locks("spring-locks"), LEASE).obtain("leader");
                load.repeat(instance, "lock", Duration.ofMillis(1), () -> workUnder(lock, instance));
            }
            load.stopAfter(Duration.ZERO);
        });
    }

    private void workUnder(Lock lock, AppInstance instance) throws InterruptedException {
        assertThat(lock.tryLock(1, TimeUnit.MINUTES))
                .as("instance %d gets the lock", instance.index())
                .isTrue();
        assertThat(++holders).isOne();
        instance.platform().sleep(WORK.toNanos());
        holders--;
        lock.unlock();
    }
}
