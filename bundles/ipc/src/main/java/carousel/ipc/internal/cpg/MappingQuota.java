package carousel.ipc.internal.cpg;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total number of zero-copy buffers that clients may share with the node. The kernel limits the memory
 * mappings of a process, and a JVM that reaches the limit terminates. Use it on the event loop only.
 */
final class MappingQuota {
    private static final Logger LOG = LoggerFactory.getLogger("CPG");
    private static final Path LIMIT = Path.of("/proc/sys/vm/max_map_count");
    private static final int DEFAULT_LIMIT = 65_530;

    private final int maxMappings;
    private int taken;

    MappingQuota(int maxMappings) {
        this.maxMappings = maxMappings;
    }

    /**
     * Creates a quota of a quarter of {@code vm.max_map_count}. The limit's file in /proc must be read in one call,
     * because the kernel reports end of file to any read that does not start at the first byte.
     */
    static MappingQuota ofSystem() {
        try (BufferedReader limit = Files.newBufferedReader(LIMIT)) {
            return new MappingQuota(Integer.parseInt(String.valueOf(limit.readLine())) / 4);
        } catch (IOException | NumberFormatException e) {
            LOG.debug("Cannot read {}", LIMIT, e);
            return new MappingQuota(DEFAULT_LIMIT / 4);
        }
    }

    int maxMappings() {
        return maxMappings;
    }

    /** Reserves one mapping. Returns false if none is left. */
    boolean tryAcquire() {
        if (taken == maxMappings) {
            return false;
        }
        taken++;
        return true;
    }

    void release(int count) {
        taken -= count;
    }
}
