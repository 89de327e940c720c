package carousel.itest.boot;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import carousel.blocks.LockHandle;
import carousel.embedded.ClusterNode;
import carousel.spring.CarouselAutoConfiguration;
import carousel.spring.CarouselLockRegistry;
import carousel.spring.LockRegistryAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;

/** Checks the registry against its interface's contract. The interface has a type parameter only from version 7 on. */
@SuppressWarnings({"rawtypes", "unchecked"})
@Timeout(300)
class LockRegistryTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(CarouselAutoConfiguration.class, LockRegistryAutoConfiguration.class))
            .withPropertyValues(
                    "carousel.cluster-name=orders",
                    "carousel.in-memory=true",
                    "carousel.members=127.62." + ProcessHandle.current().pid() % 250 + ".10");

    @Test
    void fulfilsTheContract() {
        runner.run(context -> {
            ClusterNode node = context.getBean(ClusterNode.class);
            checkKeys(context.getBean(LockRegistry.class));
            checkExecuteLocked(node, context.getBean(CarouselLockRegistry.class));
            checkLeaderInitiator(node, context.getBean(LockRegistry.class));
        });
    }

    private static void checkKeys(LockRegistry registry) {
        for (Object key : List.of("a", "", "ä".repeat(200), 7L, UUID.randomUUID(), MINUTES)) {
            assertThat(registry.obtain(key)).isEqualTo(registry.obtain(key)).isNotEqualTo(registry.obtain(key + "x"));
            registry.obtain(key).lock();
            assertThat(CompletableFuture.supplyAsync(() -> registry.obtain(key).tryLock())
                            .join())
                    .isFalse();
            registry.obtain(key).unlock();
        }
        assertThatThrownBy(() -> registry.obtain(new Object())).isInstanceOf(IllegalArgumentException.class);
    }

    private static void checkExecuteLocked(ClusterNode node, CarouselLockRegistry registry) throws Throwable {
        CheckedCallable<Integer, IOException> count = () -> registry.obtain("a").getHoldCount();
        CheckedCallable<Object, Throwable> nested = () -> registry.executeLocked("a", Duration.ofNanos(1), count);
        String typed = registry.executeLocked("a", () -> "result");
        String timed = registry.executeLocked("a", Duration.ofMinutes(1), () -> "result");
        assertThat(typed).isEqualTo(timed);
        Object holds = registry.executeLocked("a", nested);
        assertThat(holds).isEqualTo(2);

        CheckedCallable<Integer, IOException> failing = () -> {
            throw new IOException("This task fails on purpose.");
        };
        assertThatThrownBy(() -> registry.executeLocked("a", failing)).isInstanceOf(IOException.class);

        LockHandle other = node.lock("a").tryAcquire().orElseThrow();
        assertThatThrownBy(() -> registry.executeLocked("a", Duration.ofMillis(10), count))
                .isInstanceOf(TimeoutException.class);
        other.close();
    }

    /** The initiator locks again and again while it leads, and must learn of a loss that way. */
    private static void checkLeaderInitiator(ClusterNode node, LockRegistry registry) throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry, new DefaultCandidate("candidate", "leader") {
                    @Override
                    public void onGranted(Context context) {
                        events.add("granted");
                    }

                    @Override
                    public void onRevoked(Context context) {
                        events.add("revoked");
                    }
                });
        initiator.start();
        try {
            assertThat(events.take()).isEqualTo("granted");
            long token = node.lock("leader").holder().orElseThrow().fencingToken();
            assertThat(node.coordinator().administration().forceRelease("leader", token))
                    .isTrue();
            assertThat(List.of(events.take(), events.take())).containsExactly("revoked", "granted");
        } finally {
            initiator.stop();
        }
        node.lock("leader").acquire().close();
    }

    @Test
    void isAbsentWithoutSpringIntegrationOrANodeAndYieldsToTheApplication() {
        runner.withClassLoader(new FilteredClassLoader("org.springframework.integration"))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("carouselLockRegistry"));
        runner.withPropertyValues("carousel.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(LockRegistry.class));
        runner.withBean(DefaultLockRegistry.class)
                .run(context -> assertThat(context).hasSingleBean(LockRegistry.class));
    }
}
