package carousel.service.maglev.internal.common.host;

import carousel.api.process.ThreadPools;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Reports that the kernel's links, addresses, routes, rules, neighbours or forwarding settings have changed. */
public final class NetlinkWatcher implements AutoCloseable {
    /** The minimum time between two reports. A routing daemon can cause thousands of events per second. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final NetlinkEvents events;
    private final Runnable listener;
    private volatile boolean isClosed;

    /** Subscribes to the events and starts the thread that calls the listener. */
    public NetlinkWatcher(Runnable listener) throws IOException {
        this.listener = listener;
        events = new NetlinkEvents(NetlinkEvents.ALL);
        ThreadPools.startWhenPossible("maglev-netlink", this::run);
    }

    private void run() {
        try (events) {
            while (!isClosed) {
                events.await();
                if (events.discard() && !isClosed) {
                    listener.run();
                    LockSupport.parkNanos(MIN_INTERVAL_NANOS);
                }
            }
        }
    }

    /** Stops the reports. */
    @Override
    public void close() {
        isClosed = true;
        events.stopWaiting();
    }
}
