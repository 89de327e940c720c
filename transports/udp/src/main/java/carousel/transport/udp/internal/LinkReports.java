package carousel.transport.udp.internal;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportListener;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports the kernel's errors for an endpoint's links to the listener. Reports are made in a later event loop
 * iteration, never during a send. Repeated ICMP errors for a link are combined into one report.
 */
final class LinkReports {
    private static final int UDP_HEADER_BYTES = 8;
    private static final int IPV4_HEADER_BYTES = 20;
    private static final int IPV6_HEADER_BYTES = 40;

    private final EventLoop loop;
    private final TransportListener listener;
    private final InterfaceMtu interfaceMtu;
    private final List<UdpLink> links = new ArrayList<>();
    private final Runnable reportTask = this::report;
    private boolean scheduled;
    private boolean closed;

    LinkReports(EventLoop loop, TransportListener listener, InterfaceMtu interfaceMtu) {
        this.loop = loop;
        this.listener = listener;
        this.interfaceMtu = interfaceMtu;
    }

    void add(UdpLink link) {
        links.add(link);
    }

    void remove(UdpLink link) {
        links.remove(link);
    }

    /** Stops all further listener calls. */
    void close() {
        closed = true;
        links.clear();
    }

    /** Records that a host reported a closed port. The peer's port is 0 if the kernel did not report it. */
    void refused(InetSocketAddress peer, String reason) {
        for (UdpLink link : links) {
            if (peer.getPort() == 0
                    ? link.isTo(peer.getAddress())
                    : link.remoteAddress().equals(peer)) {
                link.errors().refused = true;
                unreachable(link, reason);
            }
        }
    }

    /** Marks all links to a host as unreachable. Like libknet, it ignores the port (knet-wire 6.2). */
    void unreachable(InetAddress host, String reason) {
        for (UdpLink link : links) {
            if (link.isTo(host)) {
                unreachable(link, reason);
            }
        }
    }

    void unreachable(UdpLink link, String reason) {
        link.errors().unreachable = reason;
        schedule();
    }

    /**
     * Records that a router rejected a packet to the host as too long. The packet's size is unknown, so the smallest
     * size that exceeds the path MTU is reported.
     */
    void tooLongOnPath(InetAddress host, int pathMtuBytes) {
        int headerBytes = UDP_HEADER_BYTES + (host instanceof Inet6Address ? IPV6_HEADER_BYTES : IPV4_HEADER_BYTES);
        for (UdpLink link : links) {
            if (link.isTo(host) && pathMtuBytes > headerBytes) {
                link.errors().pathMtuBytes = pathMtuBytes;
                link.errors().rejectedByPathBytes = pathMtuBytes - headerBytes + 1;
                schedule();
            }
        }
    }

    /** Records the local interface's MTU towards a host, for the next report of a packet that was too long. */
    void localMtu(InetAddress host, int mtuBytes) {
        for (UdpLink link : links) {
            if (link.isTo(host)) {
                link.errors().localMtuBytes = mtuBytes;
            }
        }
    }

    /** Reports a packet that was too long for the local interface. */
    void tooLong(UdpLink link, int packetSizeBytes) {
        int knownBytes = link.errors().localMtuBytes;
        link.errors().localMtuBytes = 0;
        int mtuBytes = knownBytes > 0 ? knownBytes : interfaceMtu.towards(link.remoteAddress());
        loop.execute(() -> reportTooLong(link, packetSizeBytes, mtuBytes));
    }

    /**
     * Reports a packet that the local firewall dropped. It is reported as too long, because some firewall rules drop
     * packets by length.
     */
    void filtered(UdpLink link, int packetSizeBytes) {
        loop.execute(() -> reportTooLong(link, packetSizeBytes, 0));
    }

    private void reportTooLong(UdpLink link, int packetSizeBytes, int mtuBytes) {
        if (!closed && !link.isClosed()) {
            listener.packetTooLong(link, packetSizeBytes, mtuBytes);
        }
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            loop.execute(reportTask);
        }
    }

    private void report() {
        scheduled = false;
        for (UdpLink link : List.copyOf(links)) {
            UdpLink.UnreportedErrors errors = link.errors();
            String reason = errors.unreachable;
            int rejectedBytes = errors.rejectedByPathBytes;
            boolean refused = errors.refused;
            errors.unreachable = null;
            errors.refused = false;
            errors.rejectedByPathBytes = 0;
            if (rejectedBytes > 0) {
                reportTooLong(link, rejectedBytes, errors.pathMtuBytes);
            }
            if (reason != null && !closed && !link.isClosed()) {
                if (refused) {
                    listener.portClosed(link, reason);
                } else {
                    listener.unreachable(link, reason);
                }
            }
        }
    }
}
