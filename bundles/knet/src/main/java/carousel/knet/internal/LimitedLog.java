package carousel.knet.internal;

import carousel.api.loop.EventLoop;
import java.net.InetSocketAddress;
import org.slf4j.Logger;

/** Logs at most one dropped packet per second, together with the number of suppressed lines. */
public final class LimitedLog {
    private static final long PERIOD_NANOS = 1_000_000_000L;

    private final EventLoop loop;
    private final Logger logger;
    private boolean hasLogged;
    private long loggedNanos;
    private long unlogged;

    public LimitedLog(EventLoop loop, Logger logger) {
        this.loop = loop;
        this.logger = logger;
    }

    /** Logs a dropped packet. */
    public void dropped(String reason, Object source) {
        if (logger.isDebugEnabled() && takeLine()) {
            logger.debug("rx: Packet from {} dropped: {} ({} more since the last such line)", source, reason, unlogged);
            unlogged = 0;
        }
    }

    /**
     * Logs a packet that the access list rejected. It may come from an unconfigured machine or from a wrong address.
     */
    public void rejected(InetSocketAddress source) {
        if (takeLine()) {
            logger.warn(
                    "rx: Packet rejected from {}:{} ({} more since the last such line)",
                    source.getAddress().getHostAddress(),
                    source.getPort(),
                    unlogged);
            unlogged = 0;
        }
    }

    /** Returns true at most once per second. Otherwise counts the line as suppressed. */
    private boolean takeLine() {
        long now = loop.nanoTime();
        if (hasLogged && now - loggedNanos < PERIOD_NANOS) {
            unlogged++;
            return false;
        }
        hasLogged = true;
        loggedNanos = now;
        return true;
    }
}
