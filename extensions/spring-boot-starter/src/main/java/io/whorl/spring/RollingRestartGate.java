package io.whorl.spring;

import io.whorl.Whorl;
import io.whorl.api.RequestTimedOutException;
import io.whorl.internal.node.EmbeddedNode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.core.Ordered;

/**
 * Delays the application's readiness until it is safe to stop another node. A rolling restart waits for readiness
 * before it stops the next instance. The wait has a timeout, because the application must still serve if a member is
 * permanently lost. A new ephemeral instance keeps waiting, because the platform would discard an old one with its data.
 */
record RollingRestartGate(Whorl node, Duration timeout) implements ApplicationRunner, Ordered {
    private static final Logger LOG = LoggerFactory.getLogger(RollingRestartGate.class);

    @Override
    public void run(ApplicationArguments arguments) {
        if (timeout.isZero()) {
            return;
        }
        try {
            node.awaitNextMayStop(timeout);
        } catch (RequestTimedOutException e) {
            if (node instanceof EmbeddedNode embedded && embedded.isEphemeralNewcomer()) {
                LOG.warn(
                        "The application stays unready, because it would replace another instance: {}", e.getMessage());
                node.awaitNextMayStop(ChronoUnit.FOREVER.getDuration());
            } else {
                LOG.warn("The application is ready, but it is not yet safe to stop another node: {}", e.getMessage());
            }
        }
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }
}
