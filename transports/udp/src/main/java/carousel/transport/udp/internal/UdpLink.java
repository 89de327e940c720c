package carousel.transport.udp.internal;

import carousel.api.transport.TransportLink;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The link from an endpoint to one remote address. UDP is connectionless, so there is nothing to establish. */
final class UdpLink implements TransportLink {
    /** Errors that the kernel has reported for this link and that have not yet been passed to the listener. */
    static final class UnreportedErrors {
        @Nullable
        String unreachable;

        /** Whether the peer is unreachable because its port is closed. */
        boolean refused;

        int rejectedByPathBytes;
        int pathMtuBytes;
        int localMtuBytes;
    }

    private final DatagramSender sender;
    private final LinkReports reports;
    private final InetSocketAddress remoteAddress;
    private final UnreportedErrors errors = new UnreportedErrors();
    private final OpenGroup openGroup = new OpenGroup();
    private int waitingPackets;
    private long lostPackets;
    private long retriedPackets;
    private boolean closed;

    UdpLink(DatagramSender sender, LinkReports reports, InetSocketAddress remoteAddress) {
        this.sender = sender;
        this.reports = reports;
        this.remoteAddress = remoteAddress;
        reports.add(this);
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    @Override
    public boolean isConnected() {
        return !closed;
    }

    @Override
    public void send(ByteBuffer packets, int packetSizeBytes) {
        if (packetSizeBytes < 1) {
            throw new IllegalArgumentException("The packet size is " + packetSizeBytes + ", expected 1 or more.");
        }
        if (!closed) {
            sender.send(this, packets, packetSizeBytes);
        }
    }

    @Override
    public long lostPackets() {
        return lostPackets;
    }

    @Override
    public long retriedPackets() {
        return retriedPackets;
    }

    void lost(int packets) {
        lostPackets += packets;
    }

    void retried(int packets) {
        retriedPackets += packets;
    }

    @Override
    public void close() {
        closed = true;
        reports.remove(this);
    }

    boolean isClosed() {
        return closed;
    }

    boolean isTo(InetAddress host) {
        return remoteAddress.getAddress().equals(host);
    }

    UnreportedErrors errors() {
        return errors;
    }

    OpenGroup openGroup() {
        return openGroup;
    }

    /** Returns whether the link has packets queued for a retry. Later packets must not overtake them. */
    boolean isWaiting() {
        return waitingPackets > 0;
    }

    void waitingChanged(int difference) {
        waitingPackets += difference;
    }
}
