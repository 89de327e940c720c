package carousel.shedlock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.DistributedMap;
import carousel.embedded.Carousel;
import carousel.embedded.LoopbackCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Runs ShedLock's own test suite, with successive attempts going to different members, and adds cluster failures. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CarouselLockProviderTest extends AbstractExtensibleLockProviderIntegrationTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final LoopbackCluster cluster = Carousel.loopback(3);
    private final List<CarouselLockProvider> providers = cluster.nodes().stream()
            .map(node -> new CarouselLockProvider(node.coordinator()))
            .toList();
    private final DistributedMap<JobLease> leases =
            cluster.node(1).map(CarouselLockProvider.DEFAULT_MAP_NAME, JobLease.CODEC);
    private final AtomicInteger attempts = new AtomicInteger();

    @BeforeEach
    void removeLeases() {
        leases.getByPrefix("").keySet().forEach(leases::remove);
    }

    @AfterAll
    void closeCluster() {
        cluster.close();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return configuration ->
                providers.get(attempts.getAndIncrement() % providers.size()).lock(configuration);
    }

    @Override
    protected void assertLocked(String name) {
        assertTrue(isLocked(name), name + " is locked");
    }

    @Override
    protected void assertUnlocked(String name) {
        assertFalse(isLocked(name), name + " is locked");
    }

    private boolean isLocked(String name) {
        return leases.get(name)
                .filter(lease -> !lease.isExpiredAt(ClockProvider.now()))
                .isPresent();
    }

    private Optional<SimpleLock> lock(int nodeId, String name, Duration atMost) {
        return providers.get(nodeId - 1).lock(new LockConfiguration(ClockProvider.now(), name, atMost, Duration.ZERO));
    }

    @Test
    void expiredHolderCannotReleaseOrExtendItsSuccessorsLock() {
        SimpleLock first = lock(1, "overrun", Duration.ZERO).orElseThrow();
        SimpleLock second = lock(1, "overrun", Duration.ZERO).orElseThrow();
        assertTrue(lock(1, "overrun", HOUR).isPresent());
        Optional<JobLease> successor = leases.get("overrun");
        first.unlock();
        assertEquals(Optional.empty(), second.extend(HOUR.multipliedBy(2), Duration.ZERO));
        assertEquals(successor, leases.get("overrun"));
    }

    @Test
    void closeWaitsUntilATaskHasUnlocked() throws Exception {
        try (LoopbackCluster single = Carousel.loopback(1)) {
            var coordinator = single.node(1).coordinator();
            SimpleLock held = new CarouselLockProvider(coordinator)
                    .lock(new LockConfiguration(ClockProvider.now(), "report", HOUR, Duration.ZERO))
                    .orElseThrow();
            Thread closer = new Thread(coordinator::close);
            closer.start();
            closer.join(300);
            held.extend(HOUR, Duration.ZERO).orElseThrow().unlock();
            closer.join();
            assertEquals(
                    Optional.empty(),
                    coordinator
                            .map(CarouselLockProvider.DEFAULT_MAP_NAME, JobLease.CODEC)
                            .getLocal("report"));
        }
    }

    @Test
    void unlocksOnAnInterruptedThread() {
        SimpleLock held = lock(1, "interrupted", HOUR).orElseThrow();
        Thread.currentThread().interrupt();
        try {
            held.unlock();
        } finally {
            assertTrue(Thread.interrupted());
        }
        assertUnlocked("interrupted");
    }

    /** The interrupts hit the read and the write of an attempt to lock, and those of an unlock. */
    @Test
    void interruptAtAnyMomentLeavesNoLock() throws Exception {
        for (int round = 0; round < 40; round++) {
            FutureTask<Boolean> task = new FutureTask<>(() -> {
                Optional<SimpleLock> held;
                try {
                    held = lock(2, "interrupted", HOUR);
                } catch (LockException e) {
                    return Thread.interrupted();
                }
                held.orElseThrow().unlock();
                return true;
            });
            Thread worker = new Thread(task);
            worker.start();
            LockSupport.parkNanos(20_000L * round * round);
            worker.interrupt();
            assertTrue(task.get());
            // A member's writes are applied in order, so this one follows the removal of an abandoned lease.
            cluster.node(2).counter("barrier").incrementAndGet();
            assertUnlocked("interrupted");
        }
    }

    /** Runs last, because it stops members. */
    @Test
    @Order(Integer.MAX_VALUE)
    void lockOutlivesItsMemberAndAttemptsFailWithoutMajority() throws InterruptedException {
        assertTrue(lock(3, "running", HOUR).isPresent());
        cluster.node(3).close();
        awaitReachableVoters(2);
        assertEquals(Optional.empty(), lock(1, "running", HOUR));
        SimpleLock held = lock(1, "held", HOUR).orElseThrow();

        cluster.node(2).close();
        while (cluster.node(1).coordinator().isAvailable()) {
            Thread.sleep(10);
        }
        LockException failure = assertThrows(LockException.class, () -> lock(1, "free", HOUR));
        assertTrue(String.valueOf(failure.getMessage()).startsWith("Cannot acquire the lock free: "));
        assertThrows(LockException.class, held::unlock);
    }

    private void awaitReachableVoters(int count) throws InterruptedException {
        while (cluster.node(1).coordinator().status().reachableVoters().size() != count) {
            Thread.sleep(10);
        }
        cluster.node(1).awaitAvailable(Duration.ofMinutes(1));
    }
}
