package carousel.knet.internal.connectivity;

import carousel.api.internal.NodeNames;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.diagnosis.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Detects two machines with one node id, whose reports alternate. Only {@link #problems} is thread-safe. */
final class DuplicateHosts {
    private static final Logger LOG = SubsystemLog.of("KNET");

    /** For this long after a restart, a report of the earlier process may merely have been delayed. */
    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int PERIODS_TO_EXPIRE = 3;

    /** The last two processes of a host, each named by its start time, and when the newer one appeared. */
    private record Processes(long latest, long other, long sinceNanos) {}

    private record Duplicate(Problem problem, long endNanos) {}

    private final Map<Integer, Processes> processes = new HashMap<>();
    private final Map<Integer, Duplicate> duplicates = new ConcurrentHashMap<>();

    /** Records a report. {@code periodNanos} is the longest interval between the reports of one process. */
    void reported(int hostId, String name, long process, long nowNanos, long periodNanos) {
        Processes known = processes.computeIfAbsent(hostId, first -> new Processes(process, process, nowNanos));
        if (process == known.latest()) {
            return;
        }
        boolean hasReturned = process == known.other();
        processes.put(hostId, new Processes(process, known.latest(), hasReturned ? known.sinceNanos() : nowNanos));
        if (hasReturned && nowNanos - known.sinceNanos() > MAX_DELAY_NANOS) {
            NodeNames names = new NodeNames(Map.of(hostId, name));
            Problem problem = new Problem(
                    Problem.Severity.CRITICAL,
                    "duplicate_node",
                    names.name(hostId),
                    "Two machines claim to be " + names.describe(hostId) + ".",
                    "Switch off the copy, such as a clone or a restored backup. The cluster then recovers by itself.");
            Duplicate before =
                    duplicates.put(hostId, new Duplicate(problem, nowNanos + PERIODS_TO_EXPIRE * periodNanos));
            if (before == null || before.endNanos() - nowNanos <= 0) {
                LOG.error("{} {}", problem.message(), problem.advice());
            }
        }
    }

    void remove(int hostId) {
        processes.remove(hostId);
        duplicates.remove(hostId);
    }

    List<Problem> problems(long nowNanos) {
        return duplicates.values().stream()
                .filter(duplicate -> duplicate.endNanos() - nowNanos > 0)
                .map(Duplicate::problem)
                .toList();
    }
}
