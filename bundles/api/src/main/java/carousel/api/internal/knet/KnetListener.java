package carousel.api.internal.knet;

import carousel.api.knet.DropReason;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the messages and events of a link manager. Methods are called on the event loop and must not block. */
@ConsumerType
public interface KnetListener {
    /**
     * Handles a complete message, after decryption, decompression and the removal of duplicates. The node's own
     * messages also arrive here.
     *
     * @param sourceHostId the sender
     * @param message the payload, between position and limit; valid only during the call
     */
    void received(int sourceHostId, ByteBuffer message);

    /**
     * Returns whether a message from the network is addressed to this node (knet-wire 3.6). A rejected message is
     * dropped and counted as {@link DropReason#FILTERED}. The default accepts all messages.
     *
     * @param message the payload, between position and limit; valid only during the call, and must not be modified
     */
    default boolean accepts(int sourceHostId, ByteBuffer message) {
        return true;
    }

    /** Reports that a host has become reachable or unreachable. */
    void reachabilityChanged(int hostId, boolean reachable);

    /** Returns whether a host is in this node's ring. A link without heartbeats counts as up while this is true. */
    default boolean isMember(int hostId) {
        return false;
    }

    /** Reports that a link came up or went down. */
    default void linkChanged(int hostId, int linkNumber, boolean connected) {}

    /** Reports a change of {@link Knet#dataMtuBytes}. */
    default void dataMtuChanged(int newDataMtuBytes) {}

    /**
     * Reports that the measurements of {@link Knet#connectivity} may have changed. Called about every 100 ms while a
     * path is suspect, and within 100 ms of a peer's report. A peer that has been silent for the token timeout causes
     * calls only while {@link Connectivity#probeAll} is being called.
     */
    default void connectivityChanged() {}

    /** Runs after each heartbeat, every {@link HeartbeatUser#HEARTBEAT_NANOS}, so that timers can share its wake-up. */
    default void afterHeartbeat() {}
}
