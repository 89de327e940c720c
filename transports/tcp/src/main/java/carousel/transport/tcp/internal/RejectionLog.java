package carousel.transport.tcp.internal;

import carousel.api.loop.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says in the log why connections are refused: a line for each cause, and the next after a minute, whoever tries how often. */
final class RejectionLog {
    /** Why a connection is of no use. */
    enum Cause {
        UNKNOWN_ADDRESS("no link of this node goes there; is it in the nodelist?"),
        UNKNOWN_PORT("no link of this node goes to the port that it listens at; is mcastport the same on all nodes?"),
        TOO_MANY_HANDSHAKES("others from there have not said yet who they are"),
        HANDSHAKE_TIMEOUT("it did not say in time who it is"),
        INVALID_GREETING("it is no node of Carousel, or one of another version"),
        ONLY_PEER_HAS_TLS("it speaks TLS; knet_transport has to be the same on all nodes"),
        ONLY_THIS_END_HAS_TLS("it does not speak TLS; knet_transport has to be the same on all nodes"),
        WRONG_KEY("it has a different cluster key; give all nodes the same key (totem.keyfile, totem.key or"
                + " /etc/corosync/authkey) and reload or restart the node that has the wrong one"),
        ACCEPT_FAILED("the system has no socket for it");

        private final String description;

        Cause(String description) {
            this.description = description;
        }

        String description() {
            return description;
        }
    }

    /** A wrong key is logged for each peer. Only addresses of the nodelist reach the handshake, which bounds their number. */
    private record Subject(Cause cause, @Nullable InetAddress peer) {}

    private static final class Told {
        private long nanos;
        private long silent;
    }

    private static final Logger LOG = LoggerFactory.getLogger("KNET");
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final EventLoop loop;
    private final String local;
    private final Map<Subject, Told> told = new HashMap<>();

    /** @param local the address that is listened at */
    RejectionLog(EventLoop loop, String local) {
        this.loop = loop;
        this.local = local;
    }

    /**
     * Notes a refusal. On the loop only.
     *
     * @param peer null when it is not known
     */
    void log(Cause cause, @Nullable InetSocketAddress peer) {
        long now = loop.nanoTime();
        Subject subject = new Subject(cause, cause == Cause.WRONG_KEY && peer != null ? peer.getAddress() : null);
        Told before = told.get(subject);
        if (before != null && now - before.nanos < PERIOD_NANOS) {
            before.silent++;
            return;
        }
        Told line = before == null ? new Told() : before;
        String more = line.silent == 0 ? "" : " (" + line.silent + " more since the last such line)";
        String who = peer == null ? "a connection" : OpenEndpoints.format(peer);
        LOG.warn("transport: {} refuses {}: {}{}", local, who, cause.description(), more);
        line.nanos = now;
        line.silent = 0;
        told.put(subject, line);
    }
}
