package carousel.shedlock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.Codec;
import carousel.blocks.Coordinator;
import carousel.blocks.DistributedMap;
import carousel.embedded.Carousel;
import carousel.embedded.LoopbackCluster;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.Semaphore;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that expired locks leave the state. ShedLock's clock stands still, unless a test sets it. */
@Timeout(120)
class ExpiredLocksTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    /** An owner and a time in 2025, in the format that all releases have stored. */
    private static final byte[] RELEASED_ENTRY =
            HexFormat.of().parseHex("0123456789abcdef0123456789abcdef00000194af5bbec0");

    private final LoopbackCluster cluster = Carousel.loopback(1);
    private final Coordinator member = Coordinator.builder(cluster.node(1).cpg())
            .group("small")
            .voters(1)
            .inMemory()
            .maxStateBytes(4096)
            .open();
    private final DistributedMap<byte[]> entries = member.map(CarouselLockProvider.DEFAULT_MAP_NAME, Codec.BYTES);

    @BeforeEach
    void start() throws InterruptedException {
        setTime(Duration.ZERO);
        member.awaitAvailable(MINUTE);
    }

    @AfterEach
    void stop() {
        ClockProvider.setClock(Clock.systemUTC());
        member.close();
        cluster.close();
    }

    private static void setTime(Duration sinceStart) {
        ClockProvider.setClock(Clock.fixed(START.plus(sinceStart), ZoneOffset.UTC));
    }

    private SimpleLock lock(String name, Duration atMost, Duration atLeast) {
        return new CarouselLockProvider(member)
                .lock(new LockConfiguration(ClockProvider.now(), name, atMost, atLeast))
                .orElseThrow();
    }

    @Test
    void removesExpiredLocksWithoutAFurtherCall() throws InterruptedException {
        entries.put("foreign", new byte[1]);
        lock("running", HOUR, Duration.ZERO);
        lock("finished early", HOUR, HOUR).unlock();
        assertTrue(lock("extended", MINUTE, Duration.ZERO)
                .extend(HOUR, Duration.ZERO)
                .isPresent());
        lock("held by a slower clock", MINUTE.plusSeconds(8), Duration.ZERO);
        lock("x: abandoned", MINUTE, Duration.ZERO);
        lock("y: finished", HOUR, MINUTE).unlock();
        Semaphore removals = new Semaphore(0);
        entries.watch("", event -> removals.release(event.value().isEmpty() ? 1 : 0));

        setTime(MINUTE.plusSeconds(10));
        entries.put("z: of an earlier release", RELEASED_ENTRY);

        removals.acquire(3);
        assertEquals(
                Set.of("foreign", "running", "finished early", "extended", "held by a slower clock"),
                entries.getByPrefix("").keySet());
    }

    @Test
    void fullStateAcceptsALockAsSoonAsOthersHaveExpired() {
        assertThrows(LockException.class, () -> {
            for (int file = 0; file < 1000; file++) {
                lock("file " + file, HOUR, MINUTE).unlock();
            }
        });
        assertTrue(entries.size() > 10);

        setTime(MINUTE);
        lock("the hourly report", HOUR, Duration.ZERO);
        assertEquals(Set.of("the hourly report"), entries.getByPrefix("").keySet());
    }
}
