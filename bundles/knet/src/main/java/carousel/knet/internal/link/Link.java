package carousel.knet.internal.link;

import carousel.api.internal.knet.AccessRule;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.PathState;
import carousel.api.transport.TransportLink;
import carousel.knet.internal.crypto.CryptoOverhead;
import carousel.knet.internal.wire.Header;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One link to one host: its addresses, its transport and whether it is up. {@link LinkHeartbeat} and {@link LinkMtu}
 * hold its heartbeat and MTU state, and {@link LinkStates} brings it up and down.
 */
public final class Link {

    private static final int IPV4_HEADER_BYTES = 20;
    private static final int IPV6_HEADER_BYTES = 40;

    /** The overhead of UDP, assumed until a transport reports its own. */
    private static final int ASSUMED_TRANSPORT_OVERHEAD_BYTES = 8;

    public final PeerHost host;
    public final int number;
    public final PathMtuDiscovery pathMtu;
    public final LinkCounters counters = new LinkCounters();
    public final LinkHeartbeat heartbeat;
    public final LinkMtu mtu = new LinkMtu();
    public final PingHistory pings = new PingHistory();
    public final LargePacketCheck largePackets = new LargePacketCheck();
    public final BatchCheck batches = new BatchCheck();

    /** Whether data bypasses this link when another path exists, even if the link is up (knet-connectivity 5). */
    public boolean isAvoided;

    /** Whether the peer has announced that it closes this link, and the link has not recovered since. */
    public boolean isClosedByPeer;

    private final AccessList accessList;
    private LinkSettings settings;

    /** The peer's address, or null for a dynamic link that is waiting for a packet from its peer. */
    private @Nullable InetSocketAddress remote;

    private boolean isSwitchedOn;
    private @Nullable LinkEndpoint endpoint;
    private @Nullable TransportLink transportLink;
    private int transportOverheadBytes = ASSUMED_TRANSPORT_OVERHEAD_BYTES;

    /**
     * Set when the transport reports the peer as unreachable. The next heartbeat takes the link down (knet-wire 6.2).
     */
    public boolean reportedUnreachable;

    private boolean isConnected;
    private boolean wasEverUp;
    private boolean hasPingSinceResponse;
    private long lastPingReceivedNanos;

    /**
     * Whether the peer restarted while the link was down, which means that the outage was not a failure of the link.
     */
    private boolean isPeerNew;

    public Link(PeerHost host, LinkSettings settings, PathMtuDiscovery pathMtu, CryptoOverhead overhead) {
        this.host = host;
        this.number = settings.linkNumber();
        this.settings = settings;
        this.remote = settings.remote();
        this.pathMtu = pathMtu;
        this.heartbeat = new LinkHeartbeat(settings, counters);
        this.accessList = new AccessList(
                remote == null
                        ? List.of()
                        : List.of(AccessRule.address(AccessRule.Action.ACCEPT, remote.getAddress())));
        resetMtu(overhead);
    }

    public LinkSettings settings() {
        return settings;
    }

    /** Applies the settings that can change at run time: priority, heartbeat timing and the interface name. */
    public void update(LinkSettings changed) {
        settings = changed;
        if (endpoint != null) {
            endpoint.rename(changed.local());
        }
        heartbeat.update(changed);
    }

    public AccessList accessList() {
        return accessList;
    }

    public @Nullable InetSocketAddress remote() {
        return remote;
    }

    boolean isFrom(InetAddress source) {
        InetSocketAddress peer = remote;
        return peer != null && peer.getAddress().equals(source);
    }

    /** Sets the local endpoint that carries the link, or will carry it once a transport is available. */
    public void setEndpoint(@Nullable LinkEndpoint newEndpoint) {
        endpoint = newEndpoint;
    }

    /**
     * Points a dynamic link at the source of a received packet. A change of only the port is ignored (knet-wire 4.5).
     */
    public void updatePeerAddress(InetSocketAddress source) {
        LinkEndpoint currentEndpoint = endpoint;
        if (settings.isDynamic() && currentEndpoint != null && !isFrom(source.getAddress())) {
            remote = source;
            currentEndpoint.reconnect(this);
            pathMtu.abort();
            pathMtu.force();
        }
    }

    /** Clears a dynamic link's peer address, so that the link waits for the peer's next packet. */
    void clearPeerAddress() {
        LinkEndpoint currentEndpoint = endpoint;
        if (settings.isDynamic() && currentEndpoint != null) {
            remote = null;
            currentEndpoint.reconnect(this);
        }
    }

    /** Returns the transport's link, or null if there is no transport or the peer's address is unknown. */
    public @Nullable TransportLink transportLink() {
        return transportLink;
    }

    public void opened(TransportLink newTransportLink, int overheadBytes, CryptoOverhead overhead) {
        transportLink = newTransportLink;
        transportOverheadBytes = overheadBytes;
        heartbeat.opened();
        resetMtu(overhead);
    }

    public void closed() {
        if (transportLink != null) {
            counters.closed(transportLink);
        }
        transportLink = null;
    }

    void switchTo(boolean on) {
        isSwitchedOn = on;
    }

    public boolean isSwitchedOn() {
        return isSwitchedOn;
    }

    /** Sends consecutive packets from one buffer. Does nothing if the link has no transport or is switched off. */
    public void send(ByteBuffer packets, int packetSizeBytes) {
        TransportLink out = transportLink;
        if (out != null && isSwitchedOn) {
            out.send(packets, packetSizeBytes);
        }
    }

    /** Returns whether the link can send packets, regardless of whether the peer responds. */
    public boolean isEnabled() {
        return isSwitchedOn && transportLink != null;
    }

    public boolean isConnected() {
        return isConnected;
    }

    /** Returns whether the link may carry data (knet-wire 2.7). */
    public boolean isUsable() {
        return isEnabled() && isConnected && mtu.isValid();
    }

    /**
     * Returns whether the link is enabled but has never been up. Such a link sends the next ping after each pong
     * instead of once per interval, so it comes up in a few round trips. In contrast, a link that has failed must
     * answer pings for several intervals before it is up again.
     */
    public boolean isNew() {
        return isEnabled() && !wasEverUp;
    }

    /** Moves data to another path, if one exists, until this link has answered a series of pings. */
    public void avoid() {
        isAvoided = true;
        pings.suspect();
    }

    /** Returns whether the link loses pings or large packets, so that data should take another path. */
    public boolean isFailing(long now) {
        return pings.isFailing(now) || largePackets.isBlocked();
    }

    /** Returns whether the link is healthy enough to carry the traffic of a failing path. */
    public boolean canTakeOver(long now) {
        return worksWithLossBelow(now, PingHistory.HIGH_LOSS_PERCENT);
    }

    /** Returns whether the link works, and loses less than this percentage of its round trips. */
    public boolean worksWithLossBelow(long now, int lossLimitPercent) {
        return isUsable() && !isAvoided && !isFailing(now) && pings.lossPercent() < lossLimitPercent;
    }

    /** Returns whether the path drops large packets without reporting an error. */
    public boolean dropsLargePackets() {
        return mtu.isLimitSilent() || largePackets.isBlocked();
    }

    public void pingReceived(long now) {
        hasPingSinceResponse |= pings.isOverdue(now);
        lastPingReceivedNanos = now;
    }

    public void pongReceived(long now, long pingNanos, long backlogNanos, boolean isPeerCapable) {
        hasPingSinceResponse = false;
        if (host.pongReceived(pings, now, pingNanos, backlogNanos) && isPeerCapable) {
            host.markCapable();
        }
    }

    public PathState state(long now) {
        if (!hasOpenEndpoint()) {
            return PathState.DISABLED;
        }
        if (pings.isResponding(now) && (isConnected || !pings.isOverdue(now))) {
            return PathState.UP;
        }
        boolean isReceiving = hasPingSinceResponse && now - lastPingReceivedNanos < 3 * heartbeat.pingPeriodNanos();
        return isReceiving ? PathState.RECEIVE_ONLY : PathState.SILENT;
    }

    void peerRestarted() {
        isPeerNew = !isConnected;
    }

    public boolean isPeerNew() {
        return isEnabled() && isPeerNew;
    }

    void wentUp(long now) {
        isConnected = true;
        isPeerNew = false;
        wasEverUp = true;
        heartbeat.wentUp();
        pings.forgetLosses();
        counters.wentUp(now);
    }

    /** Marks the link as down and returns whether it was up. */
    boolean wentDown(long now) {
        heartbeat.wentDown();
        reportedUnreachable = false;
        boolean was = isConnected;
        isConnected = false;
        if (was) {
            counters.wentDown(now);
        }
        return was;
    }

    /** Returns the length of the IP and transport headers of each packet. */
    int headersBytes() {
        return (isIpv6() ? IPV6_HEADER_BYTES : IPV4_HEADER_BYTES) + transportOverheadBytes;
    }

    private boolean isIpv6() {
        return settings.local().getAddress() instanceof Inet6Address;
    }

    /** Resets the data MTU to the minimum that every network of this IP version supports (knet-wire 5.2). */
    void resetMtu(CryptoOverhead overhead) {
        int onWireBytes = isIpv6() ? CryptoOverhead.IPV6_MINIMUM_BYTES : CryptoOverhead.IPV4_MINIMUM_BYTES;
        mtu.reset(overhead.dataMtu(onWireBytes - headersBytes()));
    }

    public LinkStatus status(CryptoOverhead overhead) {
        return new LinkStatus(
                host.id,
                host.name,
                number,
                settings.transport(),
                formatAddress(settings.local()),
                formatAddress(remote),
                hasOpenEndpoint(),
                isConnected,
                settings.isDynamic() && remote != null,
                host.isActive(this),
                settings.priority(),
                heartbeat.latencyMicros(),
                heartbeat.lastPongNanos(),
                mtu.dataMtuBytes(),
                mtu.isKnown() ? overheadBytes(overhead) : 0,
                counters.snapshot(transportLink, heartbeat.latencyMicros(), heartbeat.latencySamples()),
                endpoint == null ? "" : endpoint.problem());
    }

    /** Returns whether the link is switched on and has a transport. A dynamic link need not know its peer yet. */
    private boolean hasOpenEndpoint() {
        LinkEndpoint currentEndpoint = endpoint;
        return isSwitchedOn && currentEndpoint != null && currentEndpoint.isOpen();
    }

    private int overheadBytes(CryptoOverhead overhead) {
        return headersBytes() + Header.MAX_BYTES + overhead.saltBytes() + overhead.hashBytes();
    }

    /** Formats an address as host:port, or returns an empty string for null. */
    public static String formatAddress(@Nullable InetSocketAddress address) {
        if (address == null) {
            return "";
        }
        InetAddress ip = address.getAddress();
        String host = ip instanceof Inet6Address ? "[" + ip.getHostAddress() + "]" : ip.getHostAddress();
        return host + ":" + address.getPort();
    }

    @Override
    public String toString() {
        return "host: " + host.id + " link: " + number;
    }
}
