package carousel.knet.internal.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.diagnosis.Problem;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DuplicateHostsTest {
    private final DuplicateHosts hosts = new DuplicateHosts();

    private List<String> report(long process, long seconds) {
        long nanos = TimeUnit.SECONDS.toNanos(seconds);
        hosts.reported(1, "db", process, nanos, TimeUnit.SECONDS.toNanos(5));
        return hosts.problems(nanos).stream().map(Problem::message).toList();
    }

    @Test
    void restartsAndDelayedReportsAreNoProblem() {
        for (int process = 1; process < 5; process++) {
            report(process, 60L * process);
            report(process - 1, 60L * process + 2);
            assertEquals(List.of(), report(process, 60L * process + 5));
        }
    }

    @Test
    void alternatingProcessesAreAProblemUntilOneFallsSilent() {
        report(7, 0);
        report(8, 1);
        report(7, 5);
        assertEquals(List.of("Two machines claim to be db (id 1)."), report(8, 12));
        assertEquals(1, report(8, 26).size());
        assertEquals(List.of(), report(8, 27));
    }
}
