package carousel.knet.internal.data;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetListener;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.DropReason;
import carousel.api.loop.EventLoop;
import carousel.common.log.LogLimiter;
import carousel.knet.internal.CurrentSettings;
import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.connectivity.ConnectivityMonitor;
import carousel.knet.internal.crypto.CryptoMismatch;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.link.BatchCheck;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.LargePacketCheck;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.wire.Closing;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import carousel.knet.internal.wire.PacketCheck;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Relay;
import carousel.knet.internal.wire.Report;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Processes packets from the transports, with the checks in the order of knet-wire 3.1. No packet causes an exception.
 */
public final class PacketReceiver {
    private static final int MIN_DECRYPTED_CAPACITY_BYTES = 2048;
    private static final Logger LOG = SubsystemLog.of("KNET");

    private final int nodeId;
    private final EventLoop loop;
    private final CurrentSettings settings;
    private final HostTable hosts;
    private final LinkStates linkStates;
    private final ControlSender control;
    private final CryptoSlots crypto;
    private final Compression compression;
    private final ReassemblyPool pool;
    private final HandleCounters counters;
    private final KnetListener listener;
    private final OpenChannels channels;
    private final LogLimiter dropLog = LogLimiter.every(Duration.ofSeconds(1));
    private final LogLimiter rejectLog = LogLimiter.every(Duration.ofSeconds(1));
    private final CryptoMismatch mismatch;
    private final ConnectivityMonitor monitor;
    private ByteBuffer decrypted = ByteBuffer.allocate(0);

    public PacketReceiver(
            EventLoop loop,
            CurrentSettings settings,
            HostTable hosts,
            LinkStates linkStates,
            ControlSender control,
            CryptoSlots crypto,
            Compression compression,
            ReassemblyPool pool,
            HandleCounters counters,
            KnetListener listener,
            OpenChannels channels,
            CryptoMismatch mismatch,
            ConnectivityMonitor monitor) {
        nodeId = settings.get().hostId();
        this.loop = loop;
        this.settings = settings;
        this.hosts = hosts;
        this.linkStates = linkStates;
        this.control = control;
        this.crypto = crypto;
        this.compression = compression;
        this.pool = pool;
        this.counters = counters;
        this.listener = listener;
        this.channels = channels;
        this.mismatch = mismatch;
        this.monitor = monitor;
    }

    public void received(ByteBuffer packet, InetSocketAddress source) {
        ByteBuffer plain = packet;
        if (crypto.decryptsIncoming()) {
            plain = decryptionBuffer(packet.remaining());
            long begin = loop.nanoTime();
            if (crypto.decrypt(packet, plain)) {
                counters.rxCryptTime.add(loop.nanoTime() - begin, 1);
                counters.rxCryptPackets++;
                plain.flip();
            } else if (crypto.isUnencryptedAllowed()) {
                plain = packet;
            } else if (!crypto.canReceive()) {
                drop(DropReason.NO_CRYPTO, "no crypto provider", source);
                return;
            } else {
                mismatch.notAuthentic(packet, source);
                drop(DropReason.NOT_AUTHENTIC, "not authentic", source);
                return;
            }
        } else if (!crypto.isUnencryptedAllowed()) {
            drop(DropReason.CLEAR_REFUSED, "unencrypted traffic is not allowed", source);
            return;
        }
        plain.order(ByteOrder.BIG_ENDIAN);
        int at = plain.position();
        int length = plain.remaining();
        if (dropIfMalformed(Header.validate(plain, at, length), source)) {
            reportUnreadable(source);
            return;
        }
        PeerHost host = hosts.get(Header.node(plain, at));
        if (host == null) {
            drop(DropReason.UNKNOWN_HOST, "unknown host", source);
            return;
        }
        if (Header.hasLinkNumber(plain, at)) {
            receivedControl(host, plain, at, length, source);
        } else {
            receivedData(host, plain, at, length, source);
        }
    }

    /** Counts a connection that a transport has rejected and logged. */
    public void connectionNotAuthentic(InetSocketAddress peer) {
        mismatch.connectionRejected(peer);
        drop(DropReason.NOT_AUTHENTIC, "a connection with a different key", peer);
    }

    /** Reports a crypto mismatch for a malformed packet, which the peer may have encrypted with other settings. */
    private void reportUnreadable(InetSocketAddress source) {
        if (!crypto.decryptsIncoming()) {
            mismatch.unreadable(source);
        } else if (crypto.canReceive()) {
            mismatch.otherKey(source); // A peer with the same HMAC but another cipher decrypts to garbage.
        }
    }

    private void receivedControl(PeerHost host, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        int linkNumber = Header.linkNumber(packet, at);
        Link link = linkNumber < Knet.MAX_LINKS ? host.link(linkNumber) : null;
        if (link == null || !link.isSwitchedOn()) {
            drop(DropReason.UNKNOWN_LINK, "unknown link", source);
            return;
        }
        if (!isAllowed(link, source)) {
            dropNotAllowed(source);
            return;
        }
        link.updatePeerAddress(source);
        switch (Header.type(packet, at)) {
            case Header.TYPE_PING -> receivedPing(link, packet, at, length, source);
            case Header.TYPE_PONG -> receivedPong(link, packet, at, length, source);
            case Header.TYPE_PMTUD, Header.TYPE_PMTUD_REPLY -> receivedPmtud(link, packet, at, length, source);
            case Header.TYPE_CLOSING -> receivedClosing(link, length, source);
            default -> dropIfMalformed(PacketCheck.BAD_TYPE, source);
        }
    }

    private void receivedClosing(Link link, int length, InetSocketAddress source) {
        if (!monitor.isEnabled() || length != Closing.LENGTH) {
            dropIfMalformed(PacketCheck.BAD_TYPE, source);
            return;
        }
        link.counters.otherControl.received(length);
        monitor.closingReceived(link);
    }

    /** Returns whether a link accepts a source address. Only a dynamic link can accept any address (knet-wire 3.2). */
    private boolean isAllowed(Link link, InetSocketAddress source) {
        boolean isOpenToAll = link.settings().isDynamic() && !settings.get().accessLists();
        return isOpenToAll || link.accessList().accepts(source.getAddress());
    }

    private void dropNotAllowed(InetSocketAddress source) {
        counters.drop(DropReason.NOT_ALLOWED);
        if (rejectLog.tryAcquire(loop.nanoTime())) {
            LOG.warn(
                    "rx: Packet rejected from {}:{}{}",
                    source.getAddress().getHostAddress(),
                    source.getPort(),
                    rejectLog.takeSuffix());
        }
    }

    private void receivedPing(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        if (dropIfMalformed(Ping.validate(length), source)) {
            reportUnreadable(source);
            return;
        }
        link.counters.ping.received(length);
        applyPing(link.host, packet, at);
        long now = loop.nanoTime();
        control.pong(link, packet, at, monitor.backlogNanos(now));
        link.pingReceived(now);
        if (usesEarlyPings(link) && link.heartbeat.isEarlyPingDue(now)) {
            link.heartbeat.pingSent(now);
            control.ping(link, true);
        }
        monitor.pingReceived(link, now);
    }

    private void applyPing(PeerHost host, ByteBuffer packet, int at) {
        boolean wasCapable = host.isCapable();
        boolean hasRestarted = host.pingReceived(
                Ping.sequence(packet, at),
                Ping.isTimed(packet, at),
                Ping.nanoTime(packet, at),
                Ping.senderKind(packet, at),
                Ping.acceptsPongData(packet, at));
        if (hasRestarted || (wasCapable && !host.isCapable())) {
            monitor.peerRestarted(host);
        }
    }

    /** Returns whether each pong immediately triggers the next ping, which brings the link up faster. */
    private boolean usesEarlyPings(Link link) {
        return (link.isNew() || link.isPeerNew()) && mayComeUpEarly(link);
    }

    /**
     * Returns whether a link may come up before its regular pings have been answered (knet-wire 4.4). A ring that hears
     * a new node stalls until all members reach that node, and a daemon can need the regular pings for that. There is
     * no such harm without a third node, or if the ring already waits for the peer.
     */
    private boolean mayComeUpEarly(Link link) {
        return hosts.all().length == 1
                || link.host.isReachable()
                || monitor.isNeededByRing(link.host)
                || !hosts.mayHaveDaemon();
    }

    private void receivedPong(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        if (dropIfMalformed(Ping.validatePong(length), source)) {
            return;
        }
        link.counters.pong.received(length);
        if (!link.isEnabled()) {
            return;
        }
        long now = loop.nanoTime();
        link.pongReceived(
                now, Ping.nanoTime(packet, at), backlogNanos(packet, at), Ping.isResponderCapable(packet, at));
        monitor.readPongData(link.host, packet, at, length);
        switch (link.heartbeat.pongReceived(now, Ping.nanoTime(packet, at), link.isConnected())) {
            case ENOUGH -> linkStates.up(link);
            case COUNTED -> {
                if (usesEarlyPings(link) || monitor.mayRecoverQuickly(link, now)) {
                    link.heartbeat.pingSent(now);
                    control.ping(link, true);
                }
            }
            case IGNORED -> {}
        }
    }

    /** Returns the longest time that a pong and its ping may have waited for the event loops of both nodes. */
    private long backlogNanos(ByteBuffer pong, int at) {
        return monitor.backlogNanos(loop.nanoTime()) + Ping.responderBacklogNanos(pong, at);
    }

    private void receivedPmtud(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        if (dropIfMalformed(MtuProbe.validate(packet, at, length), source)) {
            return;
        }
        link.counters.pathMtu.received(length);
        if (Header.type(packet, at) == Header.TYPE_PMTUD) {
            control.pmtudReply(link, packet, at, length);
        } else if (MtuProbe.onWireBytes(packet, at) == LargePacketCheck.SIZE_MARK) {
            link.largePackets.passed();
        } else if (MtuProbe.onWireBytes(packet, at) <= BatchCheck.MAX_MARK) {
            link.batches.replied(MtuProbe.onWireBytes(packet, at));
        } else {
            link.pathMtu.replied(MtuProbe.onWireBytes(packet, at));
        }
    }

    private void receivedData(PeerHost host, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        Link link = host.linkFrom(source.getAddress());
        if (link == null) {
            drop(DropReason.UNKNOWN_LINK, "the source address matches no link", source);
            return;
        }
        if (!isAllowed(link, source)) {
            dropNotAllowed(source);
            return;
        }
        if (Header.type(packet, at) != Header.TYPE_DATA && monitor.isEnabled() && link.isSwitchedOn()) {
            receivedAddition(link, packet, at, length, source);
            return;
        }
        if (dropIfMalformed(Data.validate(packet, at, length), source)) {
            return;
        }
        link.counters.data.received(length);
        if (!link.isConnected() && link.isEnabled() && link.heartbeat.hasPong() && mayComeUpEarly(link)) {
            // As in libknet 1.27 and later, a pong followed by data brings the link up (knet-wire 3.3).
            linkStates.up(link);
        }
        acceptData(host, packet, at, length, source);
    }

    /** Handles a relayed packet or a connectivity report, which only Carousel nodes send (knet-connectivity 2). */
    private void receivedAddition(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        int type = Header.type(packet, at);
        if (type == Header.TYPE_RELAY) {
            if (!dropIfMalformed(Relay.validate(packet, at, length), source)) {
                receivedRelayed(link, packet, at, length, source);
            }
        } else if (!dropIfMalformed(
                type == Header.TYPE_REPORT ? Report.validate(packet, at, length) : PacketCheck.BAD_TYPE, source)) {
            link.counters.otherControl.received(length);
            monitor.reportReceived(link.host, packet, at, length);
        }
    }

    private void receivedRelayed(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        if (!monitor.supportsFailover()) {
            drop(DropReason.NO_ROUTE, "relaying is off on this node", source);
            return;
        }
        if (Relay.target(packet, at) != nodeId) {
            forward(link, packet, at, length, source);
            return;
        }
        int inner = at + Relay.HEADER_BYTES;
        int innerLength = length - Relay.HEADER_BYTES;
        PeerHost origin = hosts.get(Header.node(packet, inner));
        if (origin == null || origin == link.host || !origin.hasLinkSwitchedOn()) {
            drop(DropReason.UNKNOWN_HOST, "relayed from an unknown or disabled host", source);
            return;
        }
        if (!origin.isCapable() && origin.isResponding(loop.nanoTime())) {
            drop(DropReason.NOT_ALLOWED, "it was relayed, but its original sender does not support relaying", source);
            return;
        }
        countRelayed(link, packet, at, length);
        switch (Header.type(packet, inner)) {
            case Header.TYPE_DATA -> acceptData(origin, packet, inner, innerLength, source);
            case Header.TYPE_REPORT -> monitor.reportReceived(origin, packet, inner, innerLength);
            case Header.TYPE_PONG -> {
                monitor.relayedPongReceived(
                        origin, link.host, Ping.nanoTime(packet, inner), backlogNanos(packet, inner));
                monitor.readPongData(origin, packet, inner, innerLength);
            }
            default -> {
                applyPing(origin, packet, inner);
                control.pongThrough(link, origin, packet, inner, monitor.backlogNanos(loop.nanoTime()));
                monitor.relayedPingReceived(origin);
            }
        }
    }

    /** Forwards only packets that come directly from their origin, so that no packet can loop. */
    private void forward(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        int inner = at + Relay.HEADER_BYTES;
        PeerHost target = hosts.get(Relay.target(packet, at));
        Link secondHop = target != null && target != link.host && target.isCapable() ? target.active(0) : null;
        if (secondHop == null || Header.node(packet, inner) != link.host.id) {
            drop(DropReason.NO_ROUTE, "it cannot be relayed", source);
            return;
        }
        countRelayed(link, packet, at, length);
        control.forward(secondHop, packet, at, length);
        if (Header.type(packet, inner) == Header.TYPE_PING) {
            monitor.relayedPingReceived(secondHop.host);
        }
    }

    private static void countRelayed(Link link, ByteBuffer packet, int at, int length) {
        boolean isData = Header.type(packet, at + Relay.HEADER_BYTES) == Header.TYPE_DATA;
        (isData ? link.counters.data : link.counters.otherControl).received(length);
    }

    private void acceptData(PeerHost host, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        if (!host.isReachable()) {
            drop(DropReason.NOT_REACHABLE, "host not reachable yet", source);
            return;
        }
        host.dataReceived();
        host.reassembly.expire(host.window.reference());
        int sequence = Data.sequence(packet, at);
        host.window.moveTo(sequence);
        if (host.window.contains(sequence)) {
            counters.drop(DropReason.DUPLICATE);
            return;
        }
        if (Data.isFragment(packet, at)) {
            receivedFragment(host, packet, at, length, source);
        } else {
            packet.position(at + Data.HEADER_BYTES);
            deliver(host, sequence, Data.compressModel(packet, at), Data.channel(packet, at), packet, source);
        }
    }

    private void receivedFragment(PeerHost host, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        Reassembly reassembly = host.reassembly;
        int sequence = Data.sequence(packet, at);
        ReassemblyBuffer buffer = reassembly.find(sequence);
        if (buffer == null) {
            if (host.window.containsFragment(sequence)) {
                counters.drop(DropReason.DUPLICATE);
                return;
            }
            host.window.markSeenFragment(sequence);
            buffer = reassembly.begin(sequence, Data.fragmentCount(packet, at));
        } else if (buffer.has(Data.fragmentNumber(packet, at))) {
            counters.drop(DropReason.DUPLICATE);
            return;
        }
        if (dropIfMalformed(buffer.add(packet, at, length, reassembly.nextArrival()), source)) {
            return;
        }
        if (!buffer.isComplete()) {
            return;
        }
        // Detach the buffer first, because the listener may remove the host.
        reassembly.remove(buffer);
        try {
            deliver(host, sequence, Data.compressModel(packet, at), Data.channel(packet, at), buffer.message(), source);
        } finally {
            pool.release(buffer);
        }
    }

    private void deliver(
            PeerHost host, int sequence, int compressModel, int channel, ByteBuffer payload, InetSocketAddress source) {
        ByteBuffer message = payload;
        if (compressModel != Compression.NONE) {
            ByteBuffer decompressed = compression.decompress(compressModel, payload);
            if (decompressed == null) {
                drop(DropReason.UNDECODABLE, "no provider could decompress it", source);
                return;
            }
            host.compressedReceived(compressModel);
            message = decompressed;
        }
        ChannelListener channelListener = channels.listener(channel);
        if (channelListener == null && !listener.accepts(host.id, message)) {
            drop(DropReason.FILTERED, "not for this node", source);
            return;
        }
        if ((channelListener == null && channel != OpenChannels.RING) || !message.hasRemaining()) {
            drop(DropReason.NO_CHANNEL, "the channel is not open", source);
            return;
        }
        // Mark the sequence number as seen only after all checks. Otherwise a dropped packet would make a valid one
        // with the same number look like a duplicate (knet-wire 3.4).
        host.window.markSeen(sequence);
        if (channelListener == null) {
            listener.received(host.id, message);
        } else {
            channelListener.received(host.id, message);
        }
    }

    private ByteBuffer decryptionBuffer(int encryptedBytes) {
        if (decrypted.capacity() < encryptedBytes) {
            decrypted = ByteBuffer.allocate(
                    Math.max(MIN_DECRYPTED_CAPACITY_BYTES, Integer.highestOneBit(encryptedBytes) * 2));
        }
        return decrypted.clear();
    }

    /** Drops a packet that failed validation, and returns whether it did. */
    private boolean dropIfMalformed(PacketCheck check, InetSocketAddress source) {
        if (check == PacketCheck.ACCEPTED) {
            return false;
        }
        drop(DropReason.MALFORMED, check.description(), source);
        return true;
    }

    private void drop(DropReason reason, String description, InetSocketAddress source) {
        counters.drop(reason);
        if (LOG.isDebugEnabled() && dropLog.tryAcquire(loop.nanoTime())) {
            LOG.debug("rx: Packet from {} dropped: {}{}", source, description, dropLog.takeSuffix());
        }
    }
}
