package carousel.ipc.internal.server;

import carousel.common.log.LogLimiter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits the connections of C clients to what the heap and the kernel allow. Use it on the event loop only. */
final class ConnectionLimit {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final int HEAP_BYTES_PER_CONNECTION = 64 << 10;

    /** A connection has 9 mappings. The rest is left to zero-copy buffers and the JVM. */
    private static final int MAPPINGS_PER_CONNECTION = 16;

    private final long maxTotal;

    /** Lower than the total, so that the tools still work while an application leaks connections. */
    private final long maxPerProcess;

    private final Map<Integer, Integer> byProcess = new HashMap<>();
    private final LogLimiter rejections = LogLimiter.every(Duration.ofSeconds(10));
    private int total;

    ConnectionLimit(long heapBytes, int maxMappings) {
        maxTotal = Math.min(heapBytes / HEAP_BYTES_PER_CONNECTION, maxMappings / MAPPINGS_PER_CONNECTION);
        maxPerProcess = maxTotal * 3 / 4;
    }

    /** Returns whether a process may open another connection. If not, logs the reason. */
    boolean admits(int processId) {
        int own = byProcess.getOrDefault(processId, 0);
        if (total < maxTotal && own < maxPerProcess) {
            return true;
        }
        if (rejections.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "Rejected process {}: it has {} of {} connections, and the limits are {} per process and {} in all."
                            + " Close connections, or raise -Xmx in jvm.options and vm.max_map_count.{}",
                    processId,
                    own,
                    total,
                    maxPerProcess,
                    maxTotal,
                    rejections.takeSuffix());
        }
        return false;
    }

    void connected(int processId) {
        total++;
        byProcess.merge(processId, 1, Integer::sum);
    }

    void disconnected(int processId) {
        total--;
        byProcess.computeIfPresent(processId, (_, count) -> count == 1 ? null : count - 1);
    }
}
