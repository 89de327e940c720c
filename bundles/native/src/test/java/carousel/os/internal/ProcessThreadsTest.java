package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessThreadsTest {
    private static final int NO_THREAD = 1 << 23; // Linux uses ids up to 2^22.

    private final ProcessThreads threads = new ProcessThreads((threadId, priority) -> {
        throw new AssertionError("the scheduler must not be called");
    });

    @BeforeAll
    static void loadLibC() {
        LibC.load();
    }

    private static int ownThread() throws Exception {
        return Integer.parseInt(
                Path.of("/proc/thread-self").toRealPath().getFileName().toString());
    }

    @Test
    void findsSupportThreads() throws Exception {
        List<Integer> support = IntStream.of(threads.supportThreads()).boxed().toList();
        assertTrue(IntStream.of(ProcessThreads.named("C1 Compiler")).anyMatch(support::contains), support::toString);
        assertFalse(support.contains(ownThread()));
        assertEquals(1, ProcessThreads.named("VM Thread").length);
    }

    @Test
    void neverSchedulesOtherThreads() throws Exception {
        threads.setRealTime(ownThread(), true);
    }

    @Test
    void cpuTimeGrowsWhileThreadRuns() throws Exception {
        int own = ownThread();
        assertTrue(threads.isRunnable(own));
        long before = threads.cpuNanos(own);
        long sum = 0;
        for (long round = 0; threads.cpuNanos(own) == before && round < 1_000_000; round++) {
            sum += IntStream.range(0, 10_000).sum();
        }
        assertTrue(threads.cpuNanos(own) > before, sum + " was added up");
        assertTrue(threads.cpuNanos(own) < threads.processCpuNanos());
    }

    @Test
    void exitedThreadIsNotRunnable() {
        assertFalse(Files.exists(Path.of("/proc/self/task/" + NO_THREAD)));
        assertFalse(threads.isRunnable(NO_THREAD));
        assertEquals(0, threads.cpuNanos(NO_THREAD));
    }
}
