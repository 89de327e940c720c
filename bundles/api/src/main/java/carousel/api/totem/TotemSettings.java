package carousel.api.totem;

/**
 * The settings of a ring member, named after the keys in the {@code totem} section of corosync.conf (totem-protocol 1).
 * All times are effective values, with the token coefficient and the default formulas already applied.
 *
 * @param nodeId this node's id, an unsigned 32-bit number other than 0
 * @param tokenMillis the timeout after which the token counts as lost, at least 30
 * @param tokenWarningPercent the percentage of the token timeout after which a missing token is logged, up to 100; 0
 *     disables the warning
 * @param tokenRetransmitMillis the timeout after which the last token is retransmitted, at least 30
 * @param holdMillis how long the representative of an idle ring holds the token, at least 14
 * @param joinMillis the interval between join messages, at least 30
 * @param sendJoinMillis the maximum random delay before a join message, 0 or more
 * @param consensusMillis how long to wait for consensus on the membership, at least {@code joinMillis}
 * @param mergeMillis the idle time after which a ring probes for other rings, at least 30
 * @param failReceiveConst the number of token visits without progress after which this node counts as failing to
 *     receive
 * @param seqnoUnchangedConst the number of token visits without a new message after which the token is held
 * @param heartbeatFailuresAllowed the number of token retransmit intervals after which the token counts as lost before
 *     its timeout; 0 disables this early detection
 * @param maxNetworkDelayMillis the time that is added to those intervals, at least 30
 * @param windowSize the maximum number of messages that all members together send in one token rotation
 * @param maxMessages the maximum number of messages that this member sends in one token visit
 * @param missCountConst the number of token visits after which a missing message is requested
 * @param cancelTokenHoldOnRetransmit whether a retransmission releases a held token
 * @param netMtuBytes the maximum size of a datagram that is passed to the network; 65536 with knet
 * @param randomSeed the seed for the random delays of join messages
 */
public record TotemSettings(
        int nodeId,
        long tokenMillis,
        int tokenWarningPercent,
        long tokenRetransmitMillis,
        long holdMillis,
        long joinMillis,
        long sendJoinMillis,
        long consensusMillis,
        long mergeMillis,
        int failReceiveConst,
        int seqnoUnchangedConst,
        int heartbeatFailuresAllowed,
        long maxNetworkDelayMillis,
        int windowSize,
        int maxMessages,
        int missCountConst,
        boolean cancelTokenHoldOnRetransmit,
        int netMtuBytes,
        long randomSeed) {

    /** Returns Corosync's defaults for knet, derived from an effective token timeout. */
    public static TotemSettings defaults(int nodeId, long tokenMillis) {
        long retransmit = (long) (tokenMillis / (4 + 0.2));
        return new TotemSettings(
                nodeId,
                tokenMillis,
                75,
                retransmit,
                (long) (retransmit * 0.8 - 10),
                50,
                0,
                (long) (tokenMillis * 1.2),
                200,
                2500,
                30,
                0,
                50,
                50,
                17,
                5,
                false,
                65_536,
                nodeId);
    }
}
