package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.ManualLoop;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BusyClientPollingTest {
    private final ManualLoop loop = new ManualLoop(100);
    private int polls;
    private Runnable poll = () -> polls++;
    private final BusyClientPolling polling = new BusyClientPolling(loop, () -> poll.run(), 2);

    private void sendRequest(BusyClientPolling watcher, long pauseMicros) {
        loop.advanceNanos(TimeUnit.MICROSECONDS.toNanos(pauseMicros));
        watcher.requestReceived();
        watcher.responseSent();
    }

    @Test
    void pollsBusyClientBriefly() {
        sendRequest(polling, 0);
        loop.run();
        assertEquals(0, polls, "the first request says nothing");
        sendRequest(polling, 90);
        long before = loop.nanoTime();
        loop.run();
        assertTrue(polls > 100, polls + " looks");
        assertEquals(TimeUnit.MICROSECONDS.toNanos(50), loop.nanoTime() - before);
    }

    @Test
    void keepsPollingWhileRequestsArrive() {
        sendRequest(polling, 0);
        sendRequest(polling, 10);
        int[] requests = {10};
        poll = () -> {
            polls++;
            if (polls % 400 == 0 && requests[0]-- > 0) {
                polling.requestReceived();
                polling.responseSent();
            }
        };
        loop.run();
        assertTrue(polls >= 4000, polls + " looks");
        assertTrue(polls < 4600, polls + " looks");
    }

    @Test
    void doesNotPollSlowClient() {
        for (int i = 0; i < 10; i++) {
            sendRequest(polling, 150);
            loop.run();
        }
        assertEquals(0, polls);
    }

    @Test
    void stopsPollingOnClose() {
        sendRequest(polling, 0);
        sendRequest(polling, 10);
        polling.stop();
        loop.run();
        assertEquals(0, polls);
    }

    /** With one CPU, the client cannot run until the loop sleeps. */
    @Test
    void doesNotPollWithOneCpu() {
        BusyClientPolling alone = new BusyClientPolling(loop, () -> polls++, 1);
        sendRequest(alone, 0);
        sendRequest(alone, 10);
        loop.run();
        assertEquals(0, polls);
    }
}
