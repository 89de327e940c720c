package carousel.ipc.internal.server;

import carousel.api.loop.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Briefly polls the shared memory of a client that sends its requests back to back. The node then sees the next request
 * without being woken by the kernel. This matters because waking the node and the client is most of the cost of a call.
 * Polling continues only while the client keeps up the pace, and the event loop's other tasks run between polls. Use it
 * on the event loop only.
 */
final class BusyClientPolling {
    /** A client is polled if the node sees its next request within this time after sending the previous response. */
    private static final long BUSY_THRESHOLD_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** How long polling continues after a response. */
    private static final long POLL_DURATION_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private final EventLoop loop;
    private final Runnable serve;
    private final boolean clientCanRun;
    private final Runnable step = this::step;
    private long respondedNanos = Long.MIN_VALUE / 2;
    private boolean isBusy;
    private boolean isPolling;

    /**
     * Creates an instance that is not polling yet.
     *
     * @param serve serves the pending requests
     * @param processors the number of CPUs; with only one, polling is disabled because it would keep the client from
     *     running
     */
    BusyClientPolling(EventLoop loop, Runnable serve, int processors) {
        this.loop = loop;
        this.serve = serve;
        clientCanRun = processors > 1;
    }

    void requestReceived() {
        isBusy = loop.nanoTime() - respondedNanos < BUSY_THRESHOLD_NANOS;
    }

    /** Records that the response has been written, and starts polling if the client is fast enough. */
    void responseSent() {
        respondedNanos = loop.nanoTime();
        if (isBusy && !isPolling && clientCanRun) {
            isPolling = true;
            loop.execute(step);
        }
    }

    private void step() {
        if (isPolling) {
            serve.run();
            isPolling = isPolling && loop.nanoTime() - respondedNanos < POLL_DURATION_NANOS;
        }
        if (isPolling) {
            loop.execute(step);
        }
    }

    void stop() {
        isPolling = false;
    }
}
