package carousel.sam;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks the real clocks with which an application finds the end of its lease. */
class ClientClocksTest {

    @Test
    void readsTheMonotonicClock() throws Exception {
        long before = System.nanoTime();
        long read = LeaseEnd.Clocks.SYSTEM.monotonicNanos();
        assertTrue(before <= read && read <= System.nanoTime());
    }

    @Test
    void readsTheWallClock() throws Exception {
        long before = System.currentTimeMillis();
        long read = LeaseEnd.Clocks.SYSTEM.wallMillis();
        assertTrue(before <= read && read <= System.currentTimeMillis());
    }

    @Test
    void readsTheUptime() throws Exception {
        long before = uptimeMillis();
        long read = LeaseEnd.Clocks.SYSTEM.uptimeMillis();
        assertTrue(before <= read && read <= uptimeMillis());
    }

    private static long uptimeMillis() throws IOException {
        return new BigDecimal(Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0])
                .movePointRight(3)
                .longValueExact();
    }
}
