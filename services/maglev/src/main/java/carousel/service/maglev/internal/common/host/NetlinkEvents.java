package carousel.service.maglev.internal.common.host;

import java.io.IOException;
import java.util.List;

/**
 * A subscription to changes of the kernel's network settings. It does not parse the events, because its users compare
 * the whole state anyway. It ignores the events of {@link Netlink#replaceQuietly}.
 */
public final class NetlinkEvents implements AutoCloseable {
    /** The RTNLGRP numbers of links, and of IPv4 and IPv6 addresses. */
    public static final List<Integer> LINKS_AND_ADDRESSES = List.of(1, 5, 9);

    /** Also neighbours (3), and, for IPv4 and IPv6, routes (7, 11), rules (8, 19) and settings (24, 25). */
    static final List<Integer> ALL = List.of(1, 3, 5, 7, 8, 9, 11, 19, 24, 25);

    private static final int MAX_DISCARDED_EVENTS = 1000;
    private static final int ADDRESS_BYTES = 12;

    private final NativeSocket socket;

    /** Subscribes to the groups with these RTNLGRP numbers. */
    public NetlinkEvents(List<Integer> groups) throws IOException {
        socket = NativeSocket.open(NativeSocket.NETLINK, NativeSocket.RAW, 0);
        try {
            socket.setFilter(new SocketFilter()
                    .exclude(Netlink.SEQUENCE_OFFSET, Netlink.QUIET_SEQUENCE)
                    .accept());
            socket.bind(NativeSocket.structure(ADDRESS_BYTES)
                    .putShort(0, (short) NativeSocket.NETLINK)
                    .putInt(
                            8,
                            groups.stream().mapToInt(group -> 1 << (group - 1)).sum())
                    .array());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Discards the queued events without blocking, and returns whether there was one. The kernel drops events only
     * while others are queued, so no change is missed if the caller reads the state after each true result.
     */
    public boolean discard() {
        byte[] ignored = new byte[1];
        int count = 0;
        while (count < MAX_DISCARDED_EVENTS && receive(ignored)) {
            count++;
        }
        return count > 0;
    }

    private boolean receive(byte[] buffer) {
        try {
            return socket.receive(buffer) >= 0;
        } catch (IOException overflow) {
            return true; // the kernel has dropped events
        }
    }

    /** Blocks until an event is queued, or until {@link #stopWaiting} has been called. */
    void await() {
        socket.await();
    }

    /** Ends the current and all later calls of {@link #await}. Thread-safe. */
    void stopWaiting() {
        socket.stopWaiting();
    }

    @Override
    public void close() {
        socket.close();
    }
}
