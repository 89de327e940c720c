package carousel.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.ManualLoop;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejectionLogTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final ManualLoop loop = new ManualLoop();
    private final List<String> warnings = new ArrayList<>();
    private final RejectionLog log = new RejectionLog(loop::nanoTime, warnings::add);

    @Test
    void reportsRetryingParentSixTimesInFirstHour() {
        for (int i = 0; i < 1800; i++) {
            log.rejected(HOST, "wrong key");
            loop.advanceMillis(2000);
        }
        assertEquals(6, warnings.size());
        assertEquals(
                "Rejected a connection from " + HOST.getHostAddress() + ": wrong key (29 more since the last report)",
                warnings.get(1));
    }

    @Test
    void differentReasonsAreReportedOnceASecond() {
        for (int i = 0; i < 1000; i++) {
            log.rejected(HOST, "reason " + i);
            loop.advanceMillis(10);
        }
        assertEquals(10, warnings.size());
    }
}
