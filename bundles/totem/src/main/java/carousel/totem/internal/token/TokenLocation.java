package carousel.totem.internal.token;

/**
 * Where the token is, as far as this member knows. {@link LastToken} stores the location, and {@link TokenPassing}
 * chooses it at the end of each visit.
 *
 * <pre>
 * AWAY --received--> VISITING --+------------------------+--sent--> AWAY
 *                               +--> PACED --------------+
 *                               +--> HELD ---------------+
 *                               +--> HELD_AFTER_REPAIR --+
 *                               +--> PARKED --released--> VISITING
 *                                      +--sent--> SENT_WHILE_PARKED --released--> AWAY
 * </pre>
 *
 * <p>A new token leads from every location to VISITING, and the GATHER state leads to AWAY.
 */
enum TokenLocation {
    /** The token has been forwarded, or the ring has none. This member may only retransmit it unchanged. */
    AWAY,

    /** This member is processing the token. */
    VISITING,

    /** The visit is over, and the token waits briefly so that more messages share a frame ({@link TokenPacing}). */
    PACED,

    /**
     * This member is the representative of an idle ring and has sent nothing during the visit. It can therefore resume
     * the visit to send new messages (protocol rules H-1, H-4).
     */
    HELD,

    /** Like {@link #HELD}, but the visit was part of a recovery or retransmitted messages, so it cannot be resumed. */
    HELD_AFTER_REPAIR,

    /** The token is parked or lingers here, and this member may send with it (protocol rules Y-5, Y-10). */
    PARKED,

    /**
     * A timer has forwarded the parked token, for example the retransmit timer after a pause of this node. The timers
     * of the {@link ParkedVisit} still run, but this member may no longer send.
     */
    SENT_WHILE_PARKED;

    /** Returns whether the token has left this member. */
    boolean isSent() {
        return this == AWAY || this == SENT_WHILE_PARKED;
    }

    /** Returns whether a {@link ParkedVisit} has begun and has not ended. */
    boolean isInParkedVisit() {
        return this == PARKED || this == SENT_WHILE_PARKED;
    }

    TokenLocation afterSending() {
        return isInParkedVisit() ? SENT_WHILE_PARKED : AWAY;
    }
}
