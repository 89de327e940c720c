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
final class MappingAllowance {
    private static final Logger LOG = LoggerFactory.getLogger("CPG");
    private static final Path LIMIT = Path.of("/proc/sys/vm/max_map_count");
    private static final int USUAL_LIMIT = 65_530;

    private final int most;
    private int taken;

    MappingAllowance(int most) {
        this.most = most;
    }

    /**
     * Allows a quarter of the kernel's limit. The file must be read in one call, because the kernel reports end of file
     * to any read that starts after the first byte.
     */
    static MappingAllowance ofSystem() {
        try (BufferedReader limit = Files.newBufferedReader(LIMIT)) {
            return new MappingAllowance(Integer.parseInt(String.valueOf(limit.readLine())) / 4);
        } catch (IOException | NumberFormatException e) {
            LOG.debug("Not to be read: {}", LIMIT, e);
            return new MappingAllowance(USUAL_LIMIT / 4);
        }
    }

    int most() {
        return most;
    }

    /** Reserves one mapping. Returns false if none is left. */
    boolean take() {
        if (taken == most) {
            return false;
        }
        taken++;
        return true;
    }

    void giveBack(int count) {
        taken -= count;
    }
}
