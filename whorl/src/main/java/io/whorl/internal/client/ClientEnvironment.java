package io.whorl.internal.client;

import io.whorl.core.spi.RandomSource;
import io.whorl.core.spi.Transport;
import io.whorl.internal.host.SystemRandom;
import io.whorl.internal.lane.CombiningLaneGroup;
import io.whorl.internal.lane.LaneGroup;
import io.whorl.internal.platform.Platform;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** The environment in which a client runs. The default methods return what a client uses in production. */
@FunctionalInterface
public interface ClientEnvironment {
    /** Creates the client's transport, given the factory for its threads. */
    Transport transport(ThreadFactory threads);

    /** Returns the client's clocks and threads. */
    default Platform platform() {
        return Platform.system();
    }

    /** Returns the source of the client's identity. Called once. */
    default RandomSource random() {
        return SystemRandom.withSystemSeed();
    }

    /**
     * Creates the client's lanes. A client has no data lanes, and runs its timers on the cluster lane.
     *
     * @param failures receives the exceptions that lane tasks throw
     */
    default LaneGroup lanes(ThreadFactory threads, Consumer<Throwable> failures) {
        int inboxCapacity = 1 << 16;
        return new CombiningLaneGroup(0, threads, inboxCapacity, failures);
    }
}
