package carousel.api.totem;

import java.util.List;

/**
 * A snapshot of the status of a ring member.
 *
 * @param state the protocol state
 * @param ring the most recently installed ring, or {@link RingId#NONE} before the first
 * @param members the node ids in that ring, in ascending order
 * @param highDelivered the sequence number of the last delivered message
 * @param messagesSent the number of messages that this node has multicast
 * @param messagesDelivered the number of ring messages delivered
 * @param retransmissions the number of messages retransmitted for other members
 * @param tokensReceived the number of tokens accepted
 * @param tokenLosses the number of token timeouts
 * @param datagramsDropped the number of datagrams dropped as malformed
 */
public record RingStatus(
        RingState state,
        RingId ring,
        List<Integer> members,
        long highDelivered,
        long messagesSent,
        long messagesDelivered,
        long retransmissions,
        long tokensReceived,
        long tokenLosses,
        long datagramsDropped) {}
