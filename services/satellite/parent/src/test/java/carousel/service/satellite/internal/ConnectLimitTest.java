package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ConnectLimitTest {
    private final ConnectLimit limit = new ConnectLimit();

    private void attempt(int count, long millis) {
        for (int id = 0; id < count; id++) {
            limit.started(id, 0);
            limit.ended(id, TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    @Test
    void risesWithUnreachableHostsAndFallsWithSlowHandshakes() {
        assertEquals(ConnectLimit.MIN, limit.current());
        attempt(100, 2000);
        assertEquals(ConnectLimit.MAX, limit.current());
        assertFalse(limit.isCongested(ConnectLimit.MAX));
        attempt(1, 5000);
        assertTrue(limit.isCongested(ConnectLimit.MAX / 2));
        assertFalse(limit.isCongested(1));
        assertEquals(ConnectLimit.MAX / 2, limit.current());
        attempt(100, 5000);
        assertEquals(ConnectLimit.MIN, limit.current());
    }

    @Test
    void ignoresTheLossOfAnEstablishedConnection() {
        attempt(1, 100);
        limit.ended(0, TimeUnit.HOURS.toNanos(1));
        assertEquals(ConnectLimit.MIN + 1, limit.current());
    }
}
