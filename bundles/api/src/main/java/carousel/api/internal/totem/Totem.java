package carousel.api.internal.totem;

import carousel.api.totem.FailoverStatus;
import carousel.api.totem.Lease;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingStatus;
import carousel.api.totem.TotemSettings;
import carousel.api.totem.Votes;
import java.nio.ByteBuffer;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/** One member of a ring, which runs the Totem protocol. Use it only on the event loop. */
@ProviderType
public interface Totem extends AutoCloseable {
    /**
     * The maximum message size, excluding the group header. It is limited by Corosync's reassembly buffer (totem-wire
     * 14).
     */
    int MAX_MESSAGE_BYTES = 1_048_576 + 65_536 - 64;

    /** Starts the protocol and begins to search for other members. */
    void start();

    /**
     * Processes a datagram from a network that cannot identify the sender. Malformed datagrams are counted and dropped.
     */
    void received(ByteBuffer datagram);

    /**
     * Processes a datagram from a known sender. Datagrams that are malformed or claim a different sender are counted
     * and dropped.
     *
     * @param senderNodeId the sender, as identified by the network
     */
    void received(int senderNodeId, ByteBuffer datagram);

    /**
     * Queues a message for all members, including this one. This method does not reject {@link MessageGroup#EXECUTIVE}
     * messages during a synchronisation; the caller must hold them back.
     *
     * @param group the message group
     * @param header the first part of the message, between position and limit; the buffer is copied and not modified
     * @param payload the second part, which may be empty; the buffer is copied and not modified
     * @return false if this member is not running or the queue is full. {@link TotemListener#sendQueueAvailable}
     *     signals when the queue has space again
     * @throws IllegalArgumentException if the message is longer than {@link #MAX_MESSAGE_BYTES}
     */
    boolean multicast(MessageGroup group, ByteBuffer header, ByteBuffer payload);

    /**
     * Queues a message like {@link #multicast(MessageGroup, ByteBuffer, ByteBuffer)}, on behalf of a node outside the
     * ring. All members see that node as the sender.
     *
     * @param senderNodeId the sender's id. It must not be 0 or the id of a member, whose messages would be
     *     indistinguishable
     */
    boolean multicastAs(int senderNodeId, MessageGroup group, ByteBuffer header, ByteBuffer payload);

    /**
     * Enables or disables the callback {@link TotemListener#tokenSent}, which runs after each token visit. Enabling it
     * also requests the token if an idle ring is holding it.
     */
    void wantTokenSteps(boolean wanted);

    /**
     * Signals that the services are synchronised for the current ring. Sending then resumes for the messages that were
     * queued before the ring change (protocol rule D-6).
     */
    void synchronised();

    /** Returns a snapshot of this member's status. */
    RingStatus status();

    /**
     * Returns a value for every {@link RingCounter}. Counters start at the creation of this member or at the last
     * reset.
     */
    Map<RingCounter, Long> statistics();

    /** Resets the counters to 0. */
    void clearStatistics();

    /** Forces this member to form a new ring, as the cmap key {@code runtime.force_gather} does. */
    void gather();

    /**
     * Starts a ring without another node, without waiting for that node to be detected as failed. The ring still forms
     * only when that node cannot be quorate any more (totem-protocol 25). Does nothing if the node is not a member.
     *
     * <p>Corosync has no such feature but is compatible with it: its nodes see an ordinary report of a failed member. A
     * node that is still reachable rejoins with the next ring change.
     *
     * <p>With its own id, a node with fast failure detection leaves the ring and stays alone for 5 s. The others then
     * need not wait for its lease.
     */
    void memberGone(int nodeId);

    /**
     * Changes the settings at run time, without forming a new ring. A timeout takes effect when its timer next starts,
     * and a limit at the next visit of the token. {@link TotemSettings#nodeId} and {@link TotemSettings#netMtuBytes}
     * cannot be changed, and {@link TotemSettings#randomSeed} is ignored.
     *
     * @throws IllegalArgumentException if a setting is out of range or cannot be changed; no setting is changed in that
     *     case. The message names the setting, its value and the reason
     */
    void update(TotemSettings settings);

    /**
     * Changes the settings for fast retransmission, fast eviction and quarantine. They apply immediately, and may be set
     * before {@link #start}. The initial value is {@link FailoverSettings#OFF}.
     */
    default void setFailover(FailoverSettings settings) {}

    /**
     * Enables or disables token parking: between messages, the token waits at the member that is likely to send next,
     * instead of rotating (totem-protocol 24). The ring parks the token only while all members have enabled it. A change
     * applies at the next visit of the token, and may be made before {@link #start}. The initial value is false.
     */
    default void setTokenParking(boolean enabled) {}

    /** Signals that {@link TotemNetwork#connectivity} has new path measurements or new state from a peer. */
    default void connectivityChanged() {}

    /** Lets periodic work share the wake-up of the links' heartbeat. The member also works without these calls. */
    default void afterHeartbeat() {}

    /**
     * Sets the votes that the lease and failure detection use. They apply immediately, and may be set before {@link
     * #start}. Until the first call, the votes of {@link FailoverSettings} apply, and there is no lease.
     */
    default void setVotes(Votes votes) {}

    /**
     * Returns how long a satellite may be silent before its parent gives up on it, or 0 on a ring member, whose
     * settings determine that time. Unlike the other methods, this one is thread-safe.
     */
    default long parentTimeoutMillis() {
        return 0;
    }

    /** Returns the current lease and times. {@link TotemListener#leaseChanged} reports each change. */
    default Lease lease() {
        return Lease.NOT_REQUIRED;
    }

    /**
     * Tells this member whether the votes of its current ring are a quorum, so that it does not keep nodes in quarantine
     * that are needed for quorum. Without this call, a majority counts as a quorum.
     */
    default void setQuorate(boolean quorate) {}

    /** Returns a snapshot of the failure detection: its mode, the quarantined nodes and the recent faults. */
    default FailoverStatus failoverStatus() {
        return FailoverStatus.OFF;
    }

    /**
     * Ends the quarantine of this node or another one. Another node is released as soon as the request reaches it.
     *
     * @return false if the node is not known to be quarantined
     */
    default boolean releaseQuarantine(int nodeId) {
        return false;
    }

    /**
     * Leaves the ring cleanly. This member first sends its queued messages or, during a ring change, waits for the new
     * ring. It waits for at most one token timeout or 2 seconds, whichever is shorter. It then announces that it is
     * leaving (protocol rule X-1), and stops. The method does not block.
     *
     * @param done runs on the event loop when this member has stopped
     */
    void leave(Runnable done);

    /** Stops immediately, without notifying the other members. */
    @Override
    void close();
}
