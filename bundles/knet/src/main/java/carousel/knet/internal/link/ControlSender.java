package carousel.knet.internal.link;

import carousel.api.knet.DropReason;
import carousel.api.knet.Knet;
import carousel.api.loop.EventLoop;
import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.data.SequenceNumbers;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import carousel.knet.internal.wire.Ping;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Sends the control packets: pings, pongs, path MTU probes and their replies. */
public final class ControlSender {
    /** Fits the longest encrypted ping: 26 bytes padded to 32, a salt of 16 and an HMAC of 64. */
    private static final int ENCRYPTED_CAPACITY_BYTES = 128;

    private final int nodeId;
    private final EventLoop loop;
    private final HostTable hosts;
    private final SequenceNumbers sequence;
    private final CryptoSlots crypto;
    private final Compression compression;
    private final HandleCounters counters;
    private final ByteBuffer plain = ByteBuffer.allocateDirect(Ping.LENGTH);
    private final ByteBuffer encrypted = ByteBuffer.allocateDirect(ENCRYPTED_CAPACITY_BYTES);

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

    public void ping(Link link, boolean timed) {
        plain.clear().order(ByteOrder.BIG_ENDIAN);
        Ping.put(plain, 0, nodeId, link.number, loop.nanoTime(), sequence.last(), timed);
        Ping.putCarouselMark(plain, 0);
        send(link, plain, encrypted, link.counters.ping);
    }

    /** Sends an untimed ping on every enabled link. This precedes every 8191st data packet (knet-wire 2.4). */
    public void pingAllUntimed() {
        for (Host host : hosts.all()) {
            for (int number = 0; number < Knet.MAX_LINKS; number++) {
                Link link = host.link(number);
                if (link != null && link.isEnabled()) {
                    ping(link, false);
                }
            }
        }
    }

    public void pong(Link link, ByteBuffer ping, int at) {
        respond(link, ping, at, Header.TYPE_PONG, Ping.LENGTH, link.counters.pong);
    }

    public void pmtudReply(Link link, ByteBuffer probe, int at) {
        // libknet's statistics count probes but not replies
        respond(link, probe, at, Header.TYPE_PMTUD_REPLY, MtuProbe.HEADER_BYTES, null);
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

    private void respond(Link link, ByteBuffer request, int at, int type, int bytes, @Nullable TrafficCounter counter) {
        plain.clear().limit(bytes).order(ByteOrder.BIG_ENDIAN);
        plain.put(0, request, at, bytes);
        Header.convertToResponse(plain, 0, type, nodeId);
        send(link, plain, encrypted, counter);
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
