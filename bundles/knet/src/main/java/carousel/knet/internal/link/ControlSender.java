package carousel.knet.internal.link;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.knet.DropReason;
import carousel.api.knet.Route;
import carousel.api.loop.EventLoop;
import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.crypto.CryptoOverhead;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.data.SequenceNumbers;
import carousel.knet.internal.wire.Closing;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Relay;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Sends the control packets: pings, pongs, path MTU probes and their replies, and Carousel's relay, report and
 * link-closing packets.
 */
public final class ControlSender {
    /** Fits the longest relayed packet with its padding, salt and HMAC. */
    private static final int ENCRYPTED_CAPACITY_BYTES = 1024;

    private final int nodeId;
    private final EventLoop loop;
    private final HostTable hosts;
    private final SequenceNumbers sequence;
    private final CryptoSlots crypto;
    private final Compression compression;
    private final HandleCounters counters;
    private final ByteBuffer plain = ByteBuffer.allocateDirect(Relay.MAX_BYTES);
    private final ByteBuffer encrypted = ByteBuffer.allocateDirect(ENCRYPTED_CAPACITY_BYTES);
    private boolean isCapable;
    private boolean exchangesPongData;
    private @Nullable HeartbeatUser user;

    public ControlSender(
            int nodeId,
            EventLoop loop,
            HostTable hosts,
            SequenceNumbers sequence,
            CryptoSlots crypto,
            Compression compression,
            HandleCounters counters) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.hosts = hosts;
        this.sequence = sequence;
        this.crypto = crypto;
        this.compression = compression;
        this.counters = counters;
    }

    /** Sets whether pings and pongs advertise that this node sends connectivity reports, and data in pongs. */
    public void setCapable(boolean capable, boolean withPongData) {
        isCapable = capable;
        exchangesPongData = capable && withPongData;
    }

    /** Sets the source of the data in pongs. */
    public void setHeartbeatUser(HeartbeatUser heartbeatUser) {
        user = heartbeatUser;
    }

    /** Returns false while the node sends nothing because its crypto or compression provider is missing. */
    public boolean canSend() {
        return crypto.canTransmit() && !compression.isDecompressorMissing();
    }

    public void ping(Link link, boolean timed) {
        long now = loop.nanoTime();
        link.host.pingSent(link, now);
        putPing(0, link.number, now, timed);
        send(link, plain, encrypted, link.counters.ping);
    }

    /** Pings every reachable peer, so that it learns promptly whether this node supports reports and relaying. */
    public void pingReachableHosts() {
        for (PeerHost host : hosts.all()) {
            pingOnRoute(host);
        }
    }

    /** Pings a host on the route that its data takes. The ping replaces the next regular one of the link. */
    public void pingOnRoute(PeerHost host) {
        long now = loop.nanoTime();
        Link link = host.active(0);
        Link firstHop = host.relay.firstHop();
        if (link != null) {
            link.heartbeat.pingSent(now);
            ping(link, true);
        } else if (firstHop != null) {
            pingThrough(firstHop, host, now, true);
        }
    }

    /** Pings a host through the node at the other end of a link. */
    public void pingThrough(Link firstHop, PeerHost target, long now, boolean timed) {
        target.pingSent(null, now);
        putPing(Relay.HEADER_BYTES, 0, now, timed);
        sendThrough(firstHop, target, firstHop.counters.otherControl);
    }

    private void putPing(int at, int linkNumber, long now, boolean timed) {
        plain.clear().limit(at + Ping.LENGTH).order(ByteOrder.BIG_ENDIAN);
        Ping.put(plain, at, nodeId, linkNumber, now, sequence.last(), timed);
        Ping.putCarouselMark(plain, at);
        if (exchangesPongData && user != null) {
            Ping.putPongDataCapability(plain, at);
        } else if (isCapable) {
            Ping.putCapability(plain, at);
        }
    }

    /** Responds to a relayed ping through the node at the other end of a link. */
    public void pongThrough(Link firstHop, PeerHost target, ByteBuffer ping, int at, long backlogNanos) {
        copy(Relay.HEADER_BYTES, ping, at, Ping.LENGTH);
        Ping.putResponder(plain, Relay.HEADER_BYTES, backlogNanos);
        Header.convertToResponse(plain, Relay.HEADER_BYTES, Header.TYPE_PONG, nodeId);
        appendPongData(target, ping, at);
        sendThrough(firstHop, target, firstHop.counters.otherControl);
    }

    /** Sends a relayed packet on its second hop. */
    public void forward(Link link, ByteBuffer packet, int at, int length) {
        copy(0, packet, at, length);
        boolean isData = Header.type(plain, Relay.HEADER_BYTES) == Header.TYPE_DATA;
        sendThrough(link, link.host, isData ? link.counters.data : link.counters.otherControl);
    }

    /** Sends the report between position and limit over the route to a host. The buffer is not modified. */
    public void report(PeerHost target, ByteBuffer report) {
        Link firstHop = target.route() == Route.RELAYED ? target.relay.firstHop() : null;
        Link link = target.bestLink();
        if (firstHop != null) {
            copy(Relay.HEADER_BYTES, report, report.position(), report.remaining());
            sendThrough(firstHop, target, firstHop.counters.otherControl);
        } else if (link != null) {
            copy(0, report, report.position(), report.remaining());
            send(link, plain, encrypted, link.counters.otherControl);
        }
    }

    /** Notifies the peer that a link is being closed. Sends the packet twice, because it cannot be repeated later. */
    public void closing(Link link) {
        for (int i = 0; i < 2; i++) {
            plain.clear().limit(Closing.LENGTH).order(ByteOrder.BIG_ENDIAN);
            Closing.put(plain, 0, nodeId, link.number);
            send(link, plain, encrypted, link.counters.otherControl);
        }
    }

    /** Sends a probe as long as a full data packet. */
    public void probeDataMtu(Link link, int dataMtuBytes) {
        probe(link, LargePacketCheck.SIZE_MARK, Data.HEADER_BYTES + dataMtuBytes);
    }

    private void sendThrough(Link link, PeerHost target, TrafficCounter counter) {
        Relay.put(plain, 0, nodeId, target.id);
        send(link, plain, encrypted, counter);
    }

    /** Copies a packet into the send buffer at an offset, and sets the buffer's limit to the packet's end. */
    private void copy(int offset, ByteBuffer packet, int at, int length) {
        plain.clear().limit(offset + length).order(ByteOrder.BIG_ENDIAN);
        plain.put(offset, packet, at, length);
    }

    /**
     * Sends an extra ("untimed") ping on every enabled link. This precedes every 8191st data packet (knet-wire 2.4).
     */
    public void pingAllUntimed() {
        for (PeerHost host : hosts.all()) {
            for (Link link : host.links()) {
                if (link.isEnabled()) {
                    ping(link, false);
                }
            }
            Link firstHop = host.relay.firstHop();
            if (firstHop != null) {
                pingThrough(firstHop, host, loop.nanoTime(), false);
            }
        }
    }

    /** Responds to a ping that may have waited for up to {@code backlogNanos} for this node's event loop. */
    public void pong(Link link, ByteBuffer ping, int at, long backlogNanos) {
        putResponse(ping, at, Header.TYPE_PONG, Ping.LENGTH);
        if (isCapable) {
            Ping.putResponder(plain, 0, backlogNanos);
        }
        appendPongData(link.host, ping, at);
        send(link, plain, encrypted, link.counters.pong);
    }

    private void appendPongData(PeerHost target, ByteBuffer ping, int at) {
        if (exchangesPongData && user != null && Ping.acceptsPongData(ping, at)) {
            int end = plain.limit();
            user.writePong(target.id, plain.limit(end + HeartbeatUser.DATA_BYTES), end);
        }
    }

    /** Responds to a probe. The reply is not counted, because libknet's link statistics count only the probes. */
    public void pmtudReply(Link link, ByteBuffer probe, int at, int length) {
        putResponse(probe, at, Header.TYPE_PMTUD_REPLY, MtuProbe.HEADER_BYTES);
        if (!MtuProbe.statesLength(probe, at, length)) {
            send(link, plain, encrypted, null);
            return;
        }
        // A long reply tests the receiving side of the peer's new transport. The path back may have a smaller MTU.
        CryptoOverhead overhead = crypto.overhead();
        int dataBytes = Math.max(link.mtu.effectiveDataMtuBytes(overhead), overhead.safeMinimumDataMtu());
        int replyBytes = Math.min(length, Data.HEADER_BYTES + dataBytes);
        ByteBuffer reply = ByteBuffer.allocate(replyBytes).put(0, plain, 0, MtuProbe.HEADER_BYTES);
        MtuProbe.putLength(reply, 0, replyBytes);
        send(link, reply, ByteBuffer.allocate(overhead.encryptedBytes(replyBytes)), null);
    }

    /**
     * Sends probes with consecutive marks in one call of the transport, as if they were the fragments of a message.
     *
     * @param fullBytes the length of each probe but the last before encryption
     */
    void probeBatch(Link link, int firstMark, int count, int fullBytes, int lastBytes) {
        if (!link.isEnabled() || !canSend()) {
            return;
        }
        ByteBuffer probes = ByteBuffer.allocate((count - 1) * fullBytes + lastBytes);
        for (int i = 0; i < count; i++) {
            MtuProbe.put(probes, i * fullBytes, nodeId, link.number, firstMark + i);
            MtuProbe.putLength(probes, i * fullBytes, i == count - 1 ? lastBytes : fullBytes);
        }
        int packetBytes = crypto.overhead().encryptedBytes(fullBytes);
        ByteBuffer outgoing = probes;
        if (crypto.encryptsOutgoing()) {
            outgoing = ByteBuffer.allocate(count * packetBytes);
            if (!crypto.encrypt(probes, fullBytes, outgoing)) {
                counters.drop(DropReason.NO_CRYPTO);
                return;
            }
            counters.txCryptPackets += count;
            outgoing.flip();
        }
        link.counters.pathMtu.sent(count, outgoing.remaining());
        link.send(outgoing, packetBytes);
    }

    /**
     * Sends a path MTU probe. Probes are rare and up to 64 KiB long, so their buffers are not reused.
     *
     * @param onWireBytes the size under test
     * @param plainBytes length of the packet before encryption
     */
    void probe(Link link, int onWireBytes, int plainBytes) {
        ByteBuffer packet = ByteBuffer.allocate(plainBytes);
        MtuProbe.put(packet, 0, nodeId, link.number, onWireBytes);
        ByteBuffer target = crypto.encryptsOutgoing()
                ? ByteBuffer.allocate(crypto.overhead().encryptedBytes(plainBytes))
                : packet;
        send(link, packet, target, link.counters.pathMtu);
    }

    private void putResponse(ByteBuffer request, int at, int type, int bytes) {
        copy(0, request, at, bytes);
        Header.convertToResponse(plain, 0, type, nodeId);
    }

    private void send(Link link, ByteBuffer packet, ByteBuffer encryptionTarget, @Nullable TrafficCounter counter) {
        if (!link.isEnabled() || compression.isDecompressorMissing()) {
            return;
        }
        ByteBuffer outgoing = packet;
        if (crypto.encryptsOutgoing()) {
            encryptionTarget.clear();
            if (!crypto.encrypt(packet, packet.remaining(), encryptionTarget)) {
                counters.drop(DropReason.NO_CRYPTO);
                return;
            }
            counters.txCryptPackets++;
            outgoing = encryptionTarget.flip();
        }
        if (counter != null) {
            counter.sent(1, outgoing.remaining());
        }
        link.send(outgoing, outgoing.remaining());
    }
}
