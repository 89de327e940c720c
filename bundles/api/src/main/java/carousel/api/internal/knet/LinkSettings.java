package carousel.api.internal.knet;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one link to one host.
 *
 * @param linkNumber 0 to 7, the same on both ends
 * @param transport the name of the transport, for example {@code udp}
 * @param local the address and port to bind
 * @param remote the peer's address and port, or null for a dynamic link, which learns them from the peer's first valid
 *     packet (knet-wire 4.5)
 * @param priority 0 to 255; the link with the highest priority is preferred
 * @param pingIntervalMillis the time between heartbeats, at least 1
 * @param pingTimeoutMillis the time without a response after which the link is down, at least 1
 * @param pingPrecision the number of samples in the moving average of the latency, at least 1
 * @param pongCount 1 to 255. As in libknet, the link comes up after one more heartbeat response than this
 */
public record LinkSettings(
        int linkNumber,
        String transport,
        InetSocketAddress local,
        @Nullable InetSocketAddress remote,
        int priority,
        long pingIntervalMillis,
        long pingTimeoutMillis,
        int pingPrecision,
        int pongCount) {

    /** Returns whether the link learns the peer's address from incoming packets. */
    public boolean isDynamic() {
        return remote == null;
    }

    /** Returns a copy with a different priority. */
    public LinkSettings withPriority(int newPriority) {
        return new LinkSettings(
                linkNumber,
                transport,
                local,
                remote,
                newPriority,
                pingIntervalMillis,
                pingTimeoutMillis,
                pingPrecision,
                pongCount);
    }

    /** Returns a copy with different heartbeat parameters. */
    public LinkSettings withHeartbeat(
            long newPingIntervalMillis, long newPingTimeoutMillis, int newPingPrecision, int newPongCount) {
        return new LinkSettings(
                linkNumber,
                transport,
                local,
                remote,
                priority,
                newPingIntervalMillis,
                newPingTimeoutMillis,
                newPingPrecision,
                newPongCount);
    }
}
