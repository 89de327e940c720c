package carousel.spring;

import carousel.embedded.ClusterNode;
import java.util.List;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/**
 * Makes Spring destroy executors and schedulers before the node, because their tasks may hold locks. Spring stops the
 * web server and other lifecycle beans before it destroys any bean.
 */
final class ShutdownOrder implements ApplicationListener<ContextClosedEvent> {
    private final ConfigurableListableBeanFactory beans;

    ShutdownOrder(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Dependencies that are added this late do not affect the start, so the node can itself use an executor. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        for (String node : beans.getBeanNamesForType(ClusterNode.class, false, false)) {
            for (Class<?> type : List.of(ScheduledTaskHolder.class, TaskScheduler.class, Executor.class)) {
                for (String user : beans.getBeanNamesForType(type, false, false)) {
                    beans.registerDependentBean(node, user);
                }
            }
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
