package carousel.satellite.link;

import carousel.api.cmap.CmapEvent;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A frame of the protocol between a satellite and its parent.
 *
 * <pre>
 * parent                                   satellite
 * Standby                             -->  (if the caller is not the parent yet)
 * ParentHello                         -->
 * IdleTimeout                         -->  (also when the token timeout changes)
 *                                     <--  Rejection, or SatelliteHello, its processes' joins (Multicast), Ready
 * Ring, Delivered (members), RingDone -->  (once the ring knows those processes, and for each new ring)
 * Delivered, Quorum, Membership       -->
 * Changes                             -->
 * Messages                            -->
 *                                     <--  Multicast, Request
 * Response, MapChange                 -->
 * Datagram                            <->  Datagram (if the parent's greeting has at least DATAGRAM_VERSION)
 * Ping                                <->  Ping (when the connection has been idle for a while)
 *                                     <--  RenewalRequest (and then a {@link Switchover})
 * </pre>
 *
 * <p>A planned move loses no frame. One mark in the ring's order divides the messages between the two parents.
 *
 * <pre>
 * old parent        satellite        new parent
 *                              <--   Offer, on a standby connection
 *                     Probe    -->
 * Move        -->
 *             <--     Move, or Stay                 the satellite holds its later frames back
 * the mark in the ring, or Stay
 * Moved       -->              <--   Moved          the new parent holds its later frames back
 *                     SatelliteHello, held frames -->
 *                              <--   held frames    the satellite closes the old connection
 * </pre>
 */
public sealed interface Frame {
    /** The version of a parent whose ring carries no datagrams. A higher version may only add to the protocol. */
    int PARENT_VERSION = 2;

    /** The version of a parent that forwards {@link Datagram}s. */
    int DATAGRAM_VERSION = 3;

    /** The version of a satellite. */
    int SATELLITE_VERSION = 7;

    /**
     * For nodes of 0.8.0: the version of their satellites, which lack {@link Offer}, {@link Move}, {@link Stay} and
     * {@link Moved}. Such a satellite reads an offer as a {@link Probe} and returns it, and a parent of 0.8.0 sends a
     * probe instead of an offer. With either, a move closes the connection, and the satellite connects again.
     */
    int MIN_SATELLITE_VERSION = 6;

    /**
     * The parent's greeting.
     *
     * @param cluster the cluster's name
     * @param satelliteId the id of the satellite that the parent expects
     * @param quorate whether the parent is quorate; of two parents in different rings, a satellite picks the quorate
     *     one
     * @param ring the parent's ring, from which a satellite can tell which of two parents is out of date
     */
    record ParentHello(
            int version,
            String cluster,
            int parentId,
            int satelliteId,
            boolean quorate,
            RingId ring,
            List<Integer> members)
            implements Frame {}

    /** Marks a standby connection, which another ring node keeps open in case the satellite's parent fails. */
    record Standby() implements Frame {}

    /**
     * The satellite's response to {@link ParentHello}.
     *
     * @param release empty if it is unknown
     */
    record SatelliteHello(int version, String cluster, int nodeId, String name, String release) implements Frame {}

    /** Rejects the connection with an error message. The sender then closes it. */
    record Rejection(String reason) implements Frame {}

    /** Signals that the satellite has sent the group joins of all its processes. */
    record Ready() implements Frame {}

    /** Starts a ring change. The messages delivered until {@link RingDone} are the member lists of the groups. */
    record Ring(List<Integer> transitional, List<Integer> members, RingId ring) implements Frame {}

    /** Ends a ring change. The groups are now up to date. */
    record RingDone() implements Frame {}

    /** A CPG message in ring order. The buffer is valid only while the frame is being handled. */
    record Delivered(int senderNodeId, ByteBuffer message) implements Frame {}

    /** Joins and leaves in ring order; see {@link ChangeList}. The buffer is valid only while it is being handled. */
    record Changes(ByteBuffer list) implements Frame {}

    /** Short messages in ring order; see {@link MessageList}. The buffer is valid only while it is being handled. */
    record Messages(ByteBuffer list) implements Frame {}

    /** A CPG message from the satellite for the ring. The buffer is valid only while the frame is being handled. */
    record Multicast(ByteBuffer message) implements Frame {}

    /** A datagram between two group members. The buffer is valid only while the frame is being handled. */
    record Datagram(ByteBuffer message) implements Frame {}

    /** Asks the parent to resend the ring and the group members. */
    record ResendState() implements Frame {}

    /** A keepalive. */
    record Ping() implements Frame {}

    /** Sets how long the satellite waits for input from its parent. */
    record IdleTimeout(long millis) implements Frame {}

    /** Asks the parent to replace the connection. */
    record RenewalRequest() implements Frame {}

    /** Confirms that a standby connection works. It responds to {@link Offer} and {@link Replacement}. */
    record Probe() implements Frame {}

    /** Offers a standby connection for a move. */
    record Offer(ParentHello hello) implements Frame {}

    /** Asks the satellite to move to a parent. The satellite returns it as its last frame for the old parent. */
    record Move(int parentId) implements Frame {}

    /** Abandons a move. Either end sends it in response to {@link Move}. */
    record Stay() implements Frame {}

    /** Stands for the ring's mark of a move. It ends the old parent's messages, and begins those of the new one. */
    record Moved() implements Frame {}

    /** Announces that a standby connection is to replace the active one. The satellite responds with {@link Probe}. */
    record Replacement(int parentId, int satelliteId) implements Frame {}

    /** Marks the point in the stream at which a connection is replaced; see {@link Switchover}. */
    record Switch() implements Frame {}

    /** The parent's quorum state. */
    record Quorum(QuorumState state) implements Frame {}

    /** A ring membership change, sent before quorum is decided. */
    record Membership(MembershipChange change) implements Frame {}

    /** A request from the satellite. Responses carry its number and may arrive in any order. */
    record Request(int number, Call call) implements Frame {}

    /** The response to a request. */
    record Response(int number, Result result) implements Frame {}

    /** A change of a cmap key that the satellite tracks. */
    record MapChange(int track, CmapEvent event) implements Frame {}
}
