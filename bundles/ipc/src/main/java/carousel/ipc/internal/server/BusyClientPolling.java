package carousel.ipc.internal.server;

import carousel.api.loop.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Briefly polls the shared memory of a client that sends its requests back to back. The node then sees the next request
 * without being woken by the kernel; the two wake-ups are most of the cost of a call. Polling continues only while the
 * client keeps up the pace, and the loop's other tasks run between polls. Use it on the event loop only.
 */
final class BusyClientPolling {
    /** A client is polled if its request follows the previous response within this time, including the wake-ups. */
    private static final long BRISK_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** How long polling continues after a response. */
    private static final long WATCH_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private final EventLoop loop;
    private final Runnable look;
    private final boolean clientCanRun;
    private final Runnable step = this::step;
    private long answeredNanos = Long.MIN_VALUE / 2;
    private boolean brisk;
    private boolean watching;

    /**
     * Creates an instance that is not polling yet.
     *
     * @param look serves the pending requests
     * @param processors the number of CPUs; with only one, polling is disabled because it would keep the client from
     *     running
     */
    BusyClientPolling(EventLoop loop, Runnable look, int processors) {
        this.loop = loop;
        this.look = look;
        clientCanRun = processors > 1;
    }

    /** Records that a request has arrived. */
    void asked() {
        brisk = loop.nanoTime() - answeredNanos < BRISK_NANOS;
    }

    /** Records that the response has been written, and starts polling if the client is fast enough. */
    void answered() {
        answeredNanos = loop.nanoTime();
        if (brisk && !watching && clientCanRun) {
            watching = true;
            loop.execute(step);
        }
    }

    private void step() {
        if (watching) {
            look.run();
            watching = watching && loop.nanoTime() - answeredNanos < WATCH_NANOS;
        }
        if (watching) {
            loop.execute(step);
        }
    }

    void end() {
        watching = false;
    }
}
