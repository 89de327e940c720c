package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.diagnosis.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HostProblemsTest {
    private final List<String> log = new ArrayList<>();
    private Map<String, String> replaced = Map.of();
    private long failedStarts = 7;
    private long nanos;
    private Optional<String> reasonToOptimise = Optional.empty();
    private final HostProblems host =
            new HostProblems(() -> replaced, () -> reasonToOptimise, () -> failedStarts, () -> nanos, log::add);

    private List<String> kinds() {
        return host.check().stream().map(Problem::kind).toList();
    }

    @Test
    void logsANeededRestartOnce() {
        assertEquals(List.of(), kinds());
        replaced = Map.of("java", "/jdk/release");
        assertEquals(List.of("restart_needed"), kinds());
        replaced = Map.of("java", "/jdk/lib/modules");
        assertEquals(List.of("restart_needed"), kinds());
        assertEquals(1, log.size());
    }

    @Test
    void reportsAShortageForAMinuteAfterTheLastFailure() {
        failedStarts++;
        assertEquals(List.of("thread_shortage"), kinds());
        nanos += TimeUnit.SECONDS.toNanos(59);
        assertEquals(List.of("thread_shortage"), kinds());
        nanos += TimeUnit.SECONDS.toNanos(1);
        assertEquals(List.of(), kinds());
        failedStarts++;
        assertEquals(List.of("thread_shortage"), kinds());
        assertEquals(2, log.size());
    }

    @Test
    void advisesARestartWhileTheOptimisingCompilerIsMissed() {
        reasonToOptimise = Optional.of("corosync.conf uses tls");
        assertEquals(List.of("restart_advised"), kinds());
        assertEquals(Problem.Severity.NOTE, host.check().get(0).severity());
        assertEquals(1, log.size());
        reasonToOptimise = Optional.empty();
        assertEquals(List.of(), kinds());
    }
}
