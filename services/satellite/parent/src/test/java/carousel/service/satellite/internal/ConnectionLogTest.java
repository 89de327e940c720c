package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.ManualLoop;
import carousel.service.satellite.internal.config.Satellite;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class ConnectionLogTest {
    private static final Satellite EDGE = new Satellite(1001, "edge", new InetSocketAddress(0), List.of(), List.of());
    private static final String PREFIX = "Cannot connect to satellite 1001 (edge): ";

    private final ManualLoop loop = new ManualLoop();
    private final List<String> warnings = new ArrayList<>();
    private final EventLog events = new EventLog(loop::nanoTime, (level, line) -> {
        if (level == Level.WARN) {
            warnings.add(line);
        }
    });
    private final ConnectionLog log = new ConnectionLog(loop::nanoTime, events, warnings::add);

    private void everySecond(int seconds, Runnable failure) {
        for (int i = 0; i < seconds; i++) {
            failure.run();
            loop.advanceMillis(1000);
            events.poll();
        }
    }

    @Test
    void satelliteThatStartsLateCausesNoWarning() {
        everySecond(20, () -> log.connectFailed(EDGE, "refused"));
        log.joined(EDGE);
        everySecond(20, () -> log.connectFailed(EDGE, "refused"));
        assertEquals(List.of(), warnings);
    }

    @Test
    void lastingOutageIsReportedOncePerReason() {
        everySecond(3600, () -> log.connectFailed(EDGE, "refused"));
        everySecond(3600, () -> log.connectFailed(EDGE, "timed out"));
        assertEquals(List.of(PREFIX + "refused", PREFIX + "timed out"), warnings);
    }

    @Test
    void wrongKeyIsReportedImmediatelyEvenAfterOtherFailures() {
        log.connectFailed(EDGE, "refused");
        log.authenticationFailed(EDGE, "wrong key");
        assertEquals(List.of(PREFIX + "wrong key"), warnings);
    }

    @Test
    void wrongKeyIsReportedAtGrowingIntervalsAndAgainAfterAReload() {
        everySecond(3600, () -> log.authenticationFailed(EDGE, "wrong key"));
        assertEquals(6, warnings.size());
        log.reset();
        log.authenticationFailed(EDGE, "wrong key");
        assertEquals(7, warnings.size());
    }
}
