package carousel.api.internal.knet;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Attaches data to the pongs of the link layer, and shares its timer (knet-connectivity 10). The ring uses this for the
 * lease, so that an idle node needs no further packets or timers. Methods are called on the event loop while
 * connectivity is enabled, and must not block.
 */
@ConsumerType
public interface HeartbeatUser {
    /** The length of the data in a pong. */
    int DATA_BYTES = 21;

    /** The interval between calls of {@link #heartbeat}. */
    long HEARTBEAT_NANOS = 200_000_000L;

    /** Runs before the regular pings of a heartbeat are sent. It may call {@link Connectivity#ping}. */
    void heartbeat();

    /** Writes {@link #DATA_BYTES} bytes at an offset of the big-endian pong that answers a host's ping. */
    void writePong(int hostId, ByteBuffer pong, int at);

    /**
     * Reads the data that a host has attached to a pong. Pongs can be lost, duplicated, delayed and reordered.
     *
     * @param pingNanos when the ping was sent, as the pong echoes it
     * @param pong a big-endian buffer with {@link #DATA_BYTES} bytes at the offset {@code at}; valid only during the call
     */
    void readPong(int hostId, long pingNanos, ByteBuffer pong, int at);

    /** Returns the silence at which a peer is evicted. The link layer then reports that silence immediately. */
    long evictionSilenceNanos();
}
