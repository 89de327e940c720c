package carousel.knet.internal.data;

import carousel.api.knet.ChannelListener;
import carousel.api.knet.DropReason;
import carousel.api.knet.Knet;
import carousel.api.knet.KnetListener;
import carousel.api.loop.EventLoop;
import carousel.knet.internal.CurrentSettings;
import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.LimitedLog;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.crypto.CryptoMismatch;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.Host;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import carousel.knet.internal.wire.PacketCheck;
import carousel.knet.internal.wire.Ping;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes packets from the transports, in the order of checks of knet-wire 3.1. Whatever comes, nothing is thrown. */
public final class Receiver {
    private static final int MIN_DECRYPTED_CAPACITY_BYTES = 2048;
    private static final Logger LOG = LoggerFactory.getLogger("KNET");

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
    private final Channels channels;
    private final LimitedLog dropLog;
    private final LimitedLog rejectLog;
    private final CryptoMismatch mismatch;
    private ByteBuffer decrypted = ByteBuffer.allocate(0);

    public Receiver(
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
            Channels channels,
            CryptoMismatch mismatch) {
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
        this.dropLog = new LimitedLog(loop, LOG);
        this.mismatch = mismatch;
        this.rejectLog = new LimitedLog(loop, LOG);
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
            drop(DropReason.CLEAR_REFUSED, "clear traffic is refused", source);
            return;
        }
        plain.order(ByteOrder.BIG_ENDIAN);
        int at = plain.position();
        int length = plain.remaining();
        if (dropIfMalformed(Header.validate(plain, at, length), source)) {
            reportUnreadable(source);
            return;
        }
        Host host = hosts.get(Header.node(plain, at));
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
        drop(DropReason.NOT_AUTHENTIC, "a connection with another key", peer);
    }

    /** Notes a packet that looks encrypted, or has an HMAC appended, although this node has removed all that it expects. */
    private void reportUnreadable(InetSocketAddress source) {
        if (!crypto.decryptsIncoming()) {
            mismatch.unreadable(source);
        } else if (crypto.canReceive()) {
            mismatch.otherKey(source); // with the same key and hash, only the cipher may differ
        }
    }

    private void receivedControl(Host host, ByteBuffer packet, int at, int length, InetSocketAddress source) {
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
        host.exitDetector.packetReceived();
        link.updatePeerAddress(source);
        switch (Header.type(packet, at)) {
            case Header.TYPE_PING -> receivedPing(link, packet, at, length, source);
            case Header.TYPE_PONG -> receivedPong(link, packet, at, length, source);
            case Header.TYPE_PMTUD, Header.TYPE_PMTUD_REPLY -> receivedPmtud(link, packet, at, length, source);
            default -> dropIfMalformed(PacketCheck.BAD_TYPE, source);
        }
    }

    /** Whether a link may hear a sender. Only a dynamic one may hear all: a static one has one peer, whatever was configured (knet-wire 3.2). */
    private boolean isAllowed(Link link, InetSocketAddress source) {
        boolean isOpenToAll = link.settings().isDynamic() && !settings.get().accessLists();
        return isOpenToAll || link.accessList().accepts(source.getAddress());
    }

    private void dropNotAllowed(InetSocketAddress source) {
        counters.drop(DropReason.NOT_ALLOWED);
        rejectLog.rejected(source);
    }

    private void receivedPing(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        if (dropIfMalformed(Ping.validate(length), source)) {
            reportUnreadable(source);
            return;
        }
        link.counters.ping.received(length);
        link.host.pingReceived(
                Ping.sequence(packet, at),
                Ping.isTimed(packet, at),
                Ping.nanoTime(packet, at),
                Ping.isFromCarousel(packet, at));
        control.pong(link, packet, at);
        long now = loop.nanoTime();
        if (usesEarlyPings(link) && link.heartbeat.isEarlyPingDue(now)) {
            link.heartbeat.pingSent(now);
            control.ping(link, true);
        }
    }

    /**
     * Whether pings follow each other at once, until the link is up. Among daemons a peer that was restarted has to wait as long as they make it: the ring
     * would gather for it, and deliver nothing until they hear it.
     */
    private boolean usesEarlyPings(Link link) {
        return link.isNew() || (link.isPeerNew() && !hosts.isDaemonReachable());
    }

    private void receivedPong(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        if (dropIfMalformed(Ping.validate(length), source)) {
            return;
        }
        link.counters.pong.received(length);
        if (!link.isEnabled()) {
            return;
        }
        long now = loop.nanoTime();
        switch (link.heartbeat.pongReceived(now, Ping.nanoTime(packet, at), link.isConnected())) {
            case ENOUGH -> linkStates.up(link);
            case COUNTED -> {
                if (usesEarlyPings(link)) {
                    link.heartbeat.pingSent(now);
                    control.ping(link, true);
                }
            }
            case IGNORED -> {}
        }
    }

    private void receivedPmtud(Link link, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        if (dropIfMalformed(MtuProbe.validate(length), source)) {
            return;
        }
        link.counters.pathMtu.received(length);
        if (Header.type(packet, at) == Header.TYPE_PMTUD) {
            control.pmtudReply(link, packet, at);
        } else {
            link.pathMtu.replied(MtuProbe.onWireBytes(packet, at));
        }
    }

    private void receivedData(Host host, ByteBuffer packet, int at, int length, InetSocketAddress source) {
        Link link = host.linkFrom(source.getAddress());
        if (link == null) {
            drop(DropReason.UNKNOWN_LINK, "an address of no link", source);
            return;
        }
        if (!isAllowed(link, source)) {
            dropNotAllowed(source);
            return;
        }
        host.exitDetector.packetReceived();
        if (dropIfMalformed(Data.validate(packet, at, length), source)) {
            return;
        }
        link.counters.data.received(length);
        if (!link.isConnected() && link.isEnabled() && link.heartbeat.hasPong()) {
            // not in libknet 1.25, but from 1.27 on (knet-wire 3.3): the peer answered us and sends data, so it is up
            linkStates.up(link);
        }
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

    private void receivedFragment(Host host, ByteBuffer packet, int at, int length, InetSocketAddress source) {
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
        // out of the host's hands first: the listener may remove the host
        reassembly.remove(buffer);
        try {
            deliver(host, sequence, Data.compressModel(packet, at), Data.channel(packet, at), buffer.message(), source);
        } finally {
            pool.release(buffer);
        }
    }

    private void deliver(
            Host host, int sequence, int compressModel, int channel, ByteBuffer payload, InetSocketAddress source) {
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
        if ((channelListener == null && channel != Channels.RING) || !message.hasRemaining()) {
            drop(DropReason.NO_CHANNEL, "nobody listens on its channel", source);
            return;
        }
        // only now: a packet dropped above stays new, a clean one of the same number is accepted (knet-wire 3.4)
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

    /** Drops a packet that was not accepted, and returns whether it did. */
    private boolean dropIfMalformed(PacketCheck check, InetSocketAddress source) {
        if (check == PacketCheck.ACCEPTED) {
            return false;
        }
        drop(DropReason.MALFORMED, check.description(), source);
        return true;
    }

    private void drop(DropReason reason, String description, InetSocketAddress source) {
        counters.drop(reason);
        dropLog.dropped(description, source);
    }
}
