package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeepaliveTimerTest {
    private static final int INTERVAL_MILLIS = 1000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Long> signalMillis = new ArrayList<>();
    private long nowMillis;

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    private KeepaliveTimer started() {
        KeepaliveTimer timer = new KeepaliveTimer(channel.eventLoop(), () -> signalMillis.add(nowMillis));
        timer.start(INTERVAL_MILLIS);
        return timer;
    }

    private void runMillis(int millis) {
        for (int i = 0; i < millis; i++) {
            nowMillis++;
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
    }

    @Test
    void signalsOncePerIdleIntervalUntilItIsStopped() {
        KeepaliveTimer timer = started();
        runMillis(3500);
        timer.stop();
        runMillis(3000);
        assertEquals(3, signalMillis.size());
        assertEquals(2 * INTERVAL_MILLIS, signalMillis.get(2) - signalMillis.get(0));
    }

    @Test
    void sendingPostponesTheSignal() {
        KeepaliveTimer timer = started();
        runMillis(900);
        timer.sent();
        runMillis(900);
        assertEquals(List.of(), signalMillis);
        runMillis(200);
        assertEquals(1, signalMillis.size());
    }

    @Test
    void manyTimersExpireInFewBatches() {
        for (int i = 0; i < 900; i++) {
            started();
            runMillis(1);
        }
        runMillis(1040);
        assertEquals(900, signalMillis.size());
        assertTrue(signalMillis.stream().distinct().count() <= 20, "at most one batch per 50 ms");
    }

    @Test
    void respondsToEachKeepaliveOfThePeerAndSendsNoOthers() {
        KeepaliveTimer timer = started();
        runMillis(100);
        timer.advance();
        runMillis(500);
        for (int i = 0; i < 3; i++) {
            timer.advance();
            runMillis(INTERVAL_MILLIS + 50);
        }
        assertEquals(List.of(600L, 1650L, 2700L), signalMillis);
    }
}
