package carousel.sample.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.itest.support.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A closed cluster leaves neither threads nor files. */
@Timeout(180)
@Tag("long")
class CleanupTest {
    /**
     * Idle threads that exit later by themselves: JNA's cleaner after 30 s, and the JDK's process reaper after a
     * minute. The JDK's timer for futures is shared by the whole JVM, like the common pool.
     */
    private static final Set<String> LINGERING_THREADS =
            Set.of("JNA Cleaner", "process reaper", "CompletableFutureDelayScheduler");

    private static final long TIMEOUT_MILLIS = 30_000;

    @Test
    void closeLeavesNoThreadsOrFiles() throws InterruptedException {
        Set<Thread> before = new HashSet<>(Thread.getAllStackTraces().keySet());
        Path configuration;
        try (TestCluster cluster = TestCluster.of(3).start()) {
            cluster.awaitRing();
            cluster.kill(3);
            cluster.awaitMembership(1, 2);
            configuration = cluster.node(1).configuration();
        }
        assertFalse(Files.exists(configuration));
        long deadlineNanos = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000;
        while (!leftovers(before).isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(20);
        }
        assertEquals(List.of(), leftovers(before));
    }

    private static List<String> leftovers(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .map(Thread::getName)
                .filter(name -> !LINGERING_THREADS.contains(name) && !name.startsWith("ForkJoinPool.commonPool"))
                .sorted()
                .toList();
    }
}
