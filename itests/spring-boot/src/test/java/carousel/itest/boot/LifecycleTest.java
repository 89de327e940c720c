package carousel.itest.boot;

import static org.assertj.core.api.Assertions.assertThat;

import carousel.api.loop.EventLoop;
import carousel.blocks.CoordinatorStatus.State;
import carousel.embedded.ClusterNode;
import carousel.spring.CarouselAutoConfiguration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Tests how the node ends within an application. */
@Timeout(300)
class LifecycleTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    CarouselAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class))
            .withPropertyValues(
                    "carousel.cluster-name=orders",
                    "carousel.in-memory=true",
                    "carousel.members=127.62." + ProcessHandle.current().pid() % 250 + ".11");

    @Test
    void closesTheNodeAfterAnExecutorThatWasCreatedBeforeIt() {
        AtomicReference<ClusterNode> node = new AtomicReference<>();
        AtomicReference<State> stateAtShutdown = new AtomicReference<>();
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor() {
            @Override
            public void destroy() {
                super.destroy();
                stateAtShutdown.set(node.get().coordinator().status().state());
            }
        };
        runner.withBean(ThreadPoolTaskExecutor.class, () -> executor)
                .run(context -> node.set(context.getBean(ClusterNode.class)));
        assertThat(stateAtShutdown).hasValue(State.AVAILABLE);
    }

    @Test
    void lostTaskOfTheEventLoopBreaksTheLiveness() {
        runner.run(context -> {
            AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
            ClusterNode node = context.getBean(ClusterNode.class);
            node.service(EventLoop.class).execute(() -> {
                throw new OutOfMemoryError("Java heap space");
            });
            while (context.getBean(ApplicationAvailability.class).getLivenessState() != LivenessState.BROKEN) {
                Thread.sleep(10);
            }
            assertThat(node.coordinator().status().state()).isEqualTo(State.FAILED);
        });
    }
}
