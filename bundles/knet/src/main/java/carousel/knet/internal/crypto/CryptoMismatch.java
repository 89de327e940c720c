package carousel.knet.internal.crypto;

import carousel.api.loop.EventLoop;
import carousel.common.log.LogLimiter;
import carousel.common.log.LogLimiters;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.PacketCheck;
import carousel.knet.internal.wire.Ping;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Warns of a peer whose key or crypto settings differ from this node's, at most once a minute for each peer. Without the
 * warning, the mismatch looks like a firewall. The node never adapts its settings, because any sender could then
 * switch encryption off.
 */
public final class CryptoMismatch {

    private static final String REMEDY =
            "; secauth, crypto_cipher, crypto_hash and the key must be the same on all nodes";

    /** The id under which all senders outside of the nodelist share one rate limit. */
    private static final int UNLISTED = 0;

    private final EventLoop loop;
    private final HostTable hosts;
    private final Logger logger;
    private final LogLimiters<Integer> limiters =
            new LogLimiters<>(HostTable.MAX_HOST_ID + 1, () -> LogLimiter.every(Duration.ofMinutes(1)));

    public CryptoMismatch(EventLoop loop, HostTable hosts, Logger logger) {
        this.loop = loop;
        this.hosts = hosts;
        this.logger = logger;
    }

    /** Handles a packet that looks encrypted, although this node does not use encryption. */
    public void unreadable(InetSocketAddress source) {
        PeerHost host = unreachableHostAt(source);
        if (host != null && record(host)) {
            logger.warn(
                    "rx: host: {} seems to encrypt its packets, and this node does not (source address {}){}"
                            + " (Corosync releases after 3.1.10 encrypt by default)",
                    host.id,
                    Link.formatAddress(source),
                    REMEDY);
        }
    }

    /** Handles a packet that no key decrypts. It may be unencrypted. */
    public void notAuthentic(ByteBuffer packet, InetSocketAddress source) {
        PeerHost host = unreachableHostAt(source);
        if (host == null || !isUnencrypted(packet, host)) {
            otherKey(source);
        } else if (record(host)) {
            logger.warn(
                    "rx: host: {} does not encrypt its packets, and this node does encrypt (source address {}){}",
                    host.id,
                    Link.formatAddress(source),
                    REMEDY);
        }
    }

    /** Records a connection that a transport has rejected and logged because the peer has a different key. */
    public void connectionRejected(InetSocketAddress peer) {
        PeerHost host = unreachableHostAt(peer);
        if (host != null) {
            host.keyMismatch(loop.nanoTime());
        }
    }

    /** Handles a packet with a different key, cipher or hash. */
    public void otherKey(InetSocketAddress source) {
        PeerHost host = unreachableHostAt(source);
        if (host != null && record(host)) {
            logger.warn(
                    "rx: Cannot decrypt or authenticate packets from {} (host {}): it has a different key, cipher or"
                            + " hash{}. Compare the cluster keys, then reload or restart the node that differs",
                    Link.formatAddress(source),
                    host.id,
                    REMEDY);
        } else if (host == null && !isListed(source) && takeLine(UNLISTED)) {
            logger.warn(
                    "rx: Cannot decrypt or authenticate packets from {}, which is not in the nodelist: it has a"
                            + " different key or belongs to another cluster. Add that node to the nodelist and give"
                            + " it this cluster's key, or stop it",
                    Link.formatAddress(source));
        }
    }

    /**
     * Returns whether a packet is an unprotected ping from the host. A ping that is unencrypted but has an HMAC is
     * longer, so the length check excludes it.
     */
    private static boolean isUnencrypted(ByteBuffer packet, PeerHost host) {
        packet.order(ByteOrder.BIG_ENDIAN);
        int at = packet.position();
        return packet.remaining() == Ping.LENGTH
                && Header.validate(packet, at, packet.remaining()) == PacketCheck.ACCEPTED
                && Header.node(packet, at) == host.id;
    }

    /**
     * Returns the unreachable peer with this address, or null. A reachable peer has the right key, so its bad packets
     * were damaged or sent during a key change.
     */
    private @Nullable PeerHost unreachableHostAt(InetSocketAddress source) {
        for (PeerHost host : hosts.all()) {
            if (!host.isReachable() && host.linkFrom(source.getAddress()) != null) {
                return host;
            }
        }
        return null;
    }

    private boolean isListed(InetSocketAddress source) {
        for (PeerHost host : hosts.all()) {
            if (host.linkFrom(source.getAddress()) != null) {
                return true;
            }
        }
        return false;
    }

    /** Records the mismatch for the connectivity reports, and returns whether to log it. */
    private boolean record(PeerHost host) {
        host.keyMismatch(loop.nanoTime());
        return takeLine(host.id);
    }

    /** Returns whether a warning about this host may be logged now. The limit is one warning per minute. */
    private boolean takeLine(int hostId) {
        return limiters.get(hostId).tryAcquire(loop.nanoTime());
    }
}
