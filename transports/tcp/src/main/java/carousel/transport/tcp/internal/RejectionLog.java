package carousel.transport.tcp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.common.log.LogLimiter;
import carousel.common.log.LogLimiters;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs why an endpoint rejects connections, at most once per minute for each cause. Use it only on the event loop. */
final class RejectionLog {
    /** The reason why a connection is rejected. The description is also the link's status. */
    enum Cause {
        UNKNOWN_ADDRESS("this node has no link to that address; check the nodelist"),
        UNKNOWN_PORT("it listens on an unexpected port; check that mcastport is the same on all nodes"),
        TOO_MANY_HANDSHAKES("too many handshakes from that address are pending"),
        HANDSHAKE_TIMEOUT("the handshake timed out"),
        INVALID_GREETING("it is not a Carousel node, or uses an incompatible protocol version"),
        ONLY_PEER_HAS_TLS("it uses TLS; knet_transport must be the same on all nodes"),
        ONLY_THIS_END_HAS_TLS("it does not use TLS; knet_transport must be the same on all nodes"),
        WRONG_KEY("it has a different cluster key; give all nodes the same key, and reload or restart the node that"
                + " has the wrong one"),
        ACCEPT_FAILED("accepting it failed; check the limit on open files");

        private final String description;

        Cause(String description) {
            this.description = description;
        }

        String description() {
            return description;
        }
    }

    private static final Logger LOG = SubsystemLog.of("KNET");

    /** The number of rate limiters: one per cause, plus one per nodelist address that presents a wrong key. */
    private static final int MAX_KEYS = 1024;

    private final EventLoop loop;
    private final String local;
    private final LogLimiters<Object> limiters =
            new LogLimiters<>(MAX_KEYS, () -> LogLimiter.every(Duration.ofMinutes(1)));

    /** @param local the endpoint's listening address */
    RejectionLog(EventLoop loop, String local) {
        this.loop = loop;
        this.local = local;
    }

    /**
     * Logs a rejection unless it is rate-limited. Wrong-key lines are rate-limited per peer, so each peer is named.
     *
     * @param peer the peer's address, or null if it is unknown
     */
    void log(Cause cause, @Nullable InetSocketAddress peer) {
        LogLimiter limiter = limiters.get(cause == Cause.WRONG_KEY && peer != null ? peer.getAddress() : cause);
        if (limiter.tryAcquire(loop.nanoTime())) {
            String source = peer == null ? "a connection" : OpenEndpoints.format(peer);
            LOG.warn("transport: {} refuses {}: {}{}", local, source, cause.description(), limiter.takeSuffix());
        }
    }
}
