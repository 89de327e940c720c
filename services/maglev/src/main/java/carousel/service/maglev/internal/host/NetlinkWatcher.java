package carousel.service.maglev.internal.host;

import carousel.api.process.ThreadPools;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Reports that the kernel's links, addresses, routes, rules, neighbours or forwarding settings have changed. It does
 * not parse the events, because the listener compares the whole state anyway.
 */
public final class NetlinkWatcher implements AutoCloseable {
    /**
     * The RTNLGRP numbers of links (1), neighbours (3), and, for IPv4 and IPv6, of addresses (5, 9), routes (7, 11),
     * rules (8, 19) and settings (24, 25).
     */
    private static final List<Integer> GROUPS = List.of(1, 3, 5, 7, 8, 9, 11, 19, 24, 25);

    /** The minimum time between two reports. A routing daemon can cause thousands of events per second. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int MAX_EVENTS_PER_REPORT = 1000;
    private static final int ADDRESS_BYTES = 12;

    private final NativeSocket socket;
    private final Runnable listener;
    private volatile boolean isClosed;

    /** Subscribes to the events and starts the thread that calls the listener. */
    public NetlinkWatcher(Runnable listener) throws IOException {
        this.listener = listener;
        socket = NativeSocket.open(NativeSocket.NETLINK, NativeSocket.RAW, 0);
        try {
            socket.setFilter(new SocketFilter()
                    .exclude(Netlink.SEQUENCE_OFFSET, Netlink.QUIET_SEQUENCE)
                    .accept());
            socket.bind(NativeSocket.structure(ADDRESS_BYTES)
                    .putShort(0, (short) NativeSocket.NETLINK)
                    .putInt(
                            8,
                            GROUPS.stream().mapToInt(group -> 1 << (group - 1)).sum())
                    .array());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        ThreadPools.startWhenPossible("maglev-netlink", this::run);
    }

    private void run() {
        try (socket) {
            while (!isClosed) {
                socket.await();
                if (discardEvents() && !isClosed) {
                    listener.run();
                    LockSupport.parkNanos(MIN_INTERVAL_NANOS);
                }
            }
        }
    }

    /** Returns whether there was an event. */
    private boolean discardEvents() {
        byte[] ignored = new byte[1];
        int count = 0;
        try {
            while (count < MAX_EVENTS_PER_REPORT && socket.receive(ignored) >= 0) {
                count++;
            }
        } catch (IOException overflow) {
            return true; // the kernel has dropped events
        }
        return count > 0;
    }

    /** Stops the reports. */
    @Override
    public void close() {
        isClosed = true;
        socket.stopWaiting();
    }
}
