package io.whorl.spring;

import io.whorl.StopReason;
import io.whorl.internal.node.EmbeddedNode;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Begins the handover of an ephemeral node when the application's shutdown begins. Spring closes the node last, and may
 * first spend the platform's whole grace period waiting for open requests. The node serves the application meanwhile.
 *
 * <p>Spring abandons a context whose start or close is blocked when SIGTERM arrives. One of Spring Boot's shutdown
 * handlers, which run after the contexts have closed, then closes the node.
 */
final class EphemeralHandover implements BeanPostProcessor, ApplicationListener<ContextClosedEvent>, Ordered {
    private static final Logger LOG = LoggerFactory.getLogger(EphemeralHandover.class);

    private final ConfigurableApplicationContext context;
    private final List<EmbeddedNode> nodes = new CopyOnWriteArrayList<>();
    private volatile boolean closing;

    EphemeralHandover(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof EmbeddedNode node && node.isEphemeral() && isClosedByContext(name)) {
            nodes.add(node);
            Runnable close = node::close;
            unlessExiting(() -> SpringApplication.getShutdownHandlers().add(close));
            node.stopped().thenAccept(reason -> {
                reportFailure(node, reason);
                unlessExiting(() -> SpringApplication.getShutdownHandlers().remove(close));
            });
        }
        return bean;
    }

    /** Returns false for a bean with an empty destroy method, which outlives the context. */
    private boolean isClosedByContext(String name) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        return beans.containsBeanDefinition(name)
                && !"".equals(beans.getBeanDefinition(name).getDestroyMethodName());
    }

    private static void unlessExiting(Runnable changeOfHandlers) {
        try {
            changeOfHandlers.run();
        } catch (IllegalStateException exiting) {
            LOG.trace("The shutdown handlers cannot be changed during the shutdown", exiting);
        }
    }

    /** Prints a failure during the shutdown to standard error, because logging may have been shut down already. */
    private void reportFailure(EmbeddedNode node, StopReason reason) {
        if (reason.kind() == StopReason.Kind.FAILED && (closing || node.isClosed())) {
            System.err.println("Whorl node " + node.nodeId() + " did not leave in order: " + reason.message());
        }
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        // The events of child contexts arrive here too.
        if (event.getApplicationContext() == context) {
            closing = true;
            nodes.forEach(EmbeddedNode::beginHandover);
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Precedes the application's listeners, which may block. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }
}
