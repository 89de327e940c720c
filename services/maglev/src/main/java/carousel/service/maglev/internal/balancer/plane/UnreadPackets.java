package carousel.service.maglev.internal.balancer.plane;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the packets that were lost because the node read its TUN device too slowly. The kernel reports them as
 * transmit errors and drops of the device.
 */
final class UnreadPackets {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final Path DEVICES = Path.of("/proc/net/dev");

    // Column indexes after the device name.
    private static final int SEND_ERRORS = 10;
    private static final int SEND_DROPS = 11;

    private UnreadPackets() {}

    /** Returns the number of packets lost since the device was created, or 0 if the counters cannot be read. */
    static long of(String device) {
        try {
            return Files.readAllLines(DEVICES).stream()
                    .map(String::strip)
                    .filter(line -> line.startsWith(device + ":"))
                    .mapToLong(line -> count(line.substring(device.length() + 1)))
                    .sum();
        } catch (IOException e) {
            LOG.debug("Cannot read the drop counters of the TUN device", e);
            return 0;
        }
    }

    private static long count(String columns) {
        String[] numbers = columns.strip().split(" +", -1);
        return Long.parseLong(numbers[SEND_ERRORS]) + Long.parseLong(numbers[SEND_DROPS]);
    }
}
