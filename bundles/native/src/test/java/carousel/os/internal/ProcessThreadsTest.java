package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessThreadsTest {
    private static final int NO_THREAD = 1 << 23; // Linux uses ids up to 2^22.

    private final Map<Integer, Integer> priorities = new HashMap<>();
    private final ProcessThreads threads = new ProcessThreads(priorities::put);

    @BeforeAll
    static void loadLibC() {
        LibC.load();
    }

    private static int ownThread() throws Exception {
        return Integer.parseInt(
                Path.of("/proc/thread-self").toRealPath().getFileName().toString());
    }

    @Test
    void schedulesOnlySupportThreads() throws Exception {
        threads.scan();
        threads.scan();
        threads.setRealTime(true);
        assertEquals(2, priorities.get(ProcessThreads.named("Service Thread")[0]));
        assertTrue(IntStream.of(ProcessThreads.named("C1 Compiler")).anyMatch(priorities::containsKey));
        assertFalse(priorities.containsKey(ownThread()));
        assertFalse(priorities.containsKey(ProcessThreads.named("VM Thread")[0]));
        threads.setRealTime(false);
        assertEquals(0, priorities.get(ProcessThreads.named("Service Thread")[0]));
    }

    @Test
    void cpuTimeGrowsWhileThreadRuns() throws Exception {
        int own = ownThread();
        assertTrue(ProcessThreads.isRunnable(own));
        long before = threads.cpuNanos(own);
        long sum = 0;
        for (long round = 0; threads.cpuNanos(own) == before && round < 1_000_000; round++) {
            sum += IntStream.range(0, 10_000).sum();
        }
        assertTrue(threads.cpuNanos(own) > before, sum + " was added up");
    }

    @Test
    void ignoresExitedThreadsAndThoseOfOtherProcesses() {
        assertFalse(Files.exists(Path.of("/proc/self/task/" + NO_THREAD)));
        assertFalse(ProcessThreads.isRunnable(NO_THREAD));
        assertEquals(ProcessThreads.NO_THREAD, threads.cpuNanos(NO_THREAD));
        int parent = (int) ProcessHandle.current().parent().orElseThrow().pid();
        assertEquals(ProcessThreads.NO_THREAD, threads.cpuNanos(parent));
    }
}
