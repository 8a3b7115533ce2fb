package io.whorl.transport.netty;

import io.whorl.core.ring.Address;
import io.whorl.transport.connection.Carrier;
import io.whorl.transport.connection.Dialer;
import java.time.Duration;

/** Runs the registry's tasks on the test's thread, and never dials. */
final class InlineCarrier implements Carrier {
    @Override
    public Address address() {
        return new Address("127.0.0.1", 1);
    }

    @Override
    public void dial(Address to, Dialer dialer) {
        throw new AssertionError("the test must not dial");
    }

    @Override
    public void runOnRegistryThread(Runnable task) {
        task.run();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        // No time passes.
    }
}
