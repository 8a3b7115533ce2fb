package io.whorl.spring;

import io.whorl.Whorl;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;

/**
 * Makes Spring close the node after the application's beans. A bean can use the node without depending on it, for example
 * through a cached method that it calls in {@code @PreDestroy}.
 *
 * <p>Spring destroys singletons in the reverse order of their registration. This class registers a placeholder under the
 * node's name before any application bean exists, and the node then takes that position. Declaring all beans as dependents
 * of the node would instead change the order among them.
 */
final class NodeDestructionOrder implements BeanFactoryPostProcessor {
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            for (String node : beans.getBeanNamesForType(Whorl.class, false, false)) {
                if (!registry.containsSingleton(node)) {
                    registry.registerDisposableBean(node, () -> {});
                }
            }
        }
    }
}
