package io.whorl.spring.lock;

import io.whorl.Whorl;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.TaskScheduler;

/**
 * Makes Spring destroy the schedulers and task executors before the node. They wait for their jobs or interrupt them, and
 * those jobs need the node to finish and to release their locks. The starter closes the node last anyway, unless the
 * application defines the node and makes it depend on a bean that Spring destroys earlier.
 */
final class SchedulerShutdownOrder implements ApplicationListener<ContextClosedEvent> {
    private static final List<Class<?>> JOB_RUNNERS =
            List.of(TaskScheduler.class, TaskExecutor.class, ScheduledExecutorService.class);

    private final ConfigurableListableBeanFactory beans;

    SchedulerShutdownOrder(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        for (String node : beans.getBeanNamesForType(Whorl.class, false, false)) {
            List<String> neededByNode = List.of(beans.getDependenciesForBean(node));
            JOB_RUNNERS.stream()
                    .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                    .filter(runner -> !neededByNode.contains(runner))
                    .forEach(runner -> beans.registerDependentBean(node, runner));
        }
    }
}
