package carousel.ipc.internal.message;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The kernel's limit on the memory mappings of a process. A JVM that reaches it terminates. */
public final class MappingLimit {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final Path FILE = Path.of("/proc/sys/vm/max_map_count");
    private static final int DEFAULT = 65_530;

    private MappingLimit() {}

    /**
     * Returns {@code vm.max_map_count}. The file must be read in one call, because the kernel reports end of file to
     * any read that does not start at the first byte.
     */
    public static int read() {
        try (BufferedReader limit = Files.newBufferedReader(FILE)) {
            return Integer.parseInt(String.valueOf(limit.readLine()));
        } catch (IOException | NumberFormatException e) {
            LOG.debug("Cannot read {}", FILE, e);
            return DEFAULT;
        }
    }
}
