package carousel.api.totem;

/**
 * The counters and gauges of a ring member. The names match Corosync's keys {@code stats.srp.*} and {@code stats.pg.*}
 * (services reference 5.5).
 */
public enum RingCounter {
    /** Tokens that this member created. Forwarded tokens are not counted. */
    ORF_TOKEN_TX(Group.SRP, true),
    /** Tokens accepted. */
    ORF_TOKEN_RX(Group.SRP, true),
    /** Merge detection messages sent. These probe for other rings. */
    MEMB_MERGE_DETECT_TX(Group.SRP, true),
    /** Merge detection messages received. */
    MEMB_MERGE_DETECT_RX(Group.SRP, true),
    /** Join messages sent. */
    MEMB_JOIN_TX(Group.SRP, true),
    /** Join messages received, including this member's own. */
    MEMB_JOIN_RX(Group.SRP, true),
    /** Messages sent for the first time. */
    MCAST_TX(Group.SRP, true),
    /** Messages retransmitted because other members missed them. */
    MCAST_RETX(Group.SRP, true),
    /** Messages received. */
    MCAST_RX(Group.SRP, true),
    /** Commit tokens sent. */
    MEMB_COMMIT_TOKEN_TX(Group.SRP, true),
    /** Commit tokens received. */
    MEMB_COMMIT_TOKEN_RX(Group.SRP, true),
    /** Requests sent to make the representative release the token that it holds while the ring is idle. */
    TOKEN_HOLD_CANCEL_TX(Group.SRP, true),
    /** Requests received to release the token that the representative holds while the ring is idle. */
    TOKEN_HOLD_CANCEL_RX(Group.SRP, true),
    /** Transitions to the operational state, each of which installs a ring. */
    OPERATIONAL_ENTERED(Group.SRP, true),
    /** Tokens lost in the operational state. */
    OPERATIONAL_TOKEN_LOST(Group.SRP, true),
    /** Transitions to the gather state. */
    GATHER_ENTERED(Group.SRP, true),
    /** Tokens lost in the gather state. */
    GATHER_TOKEN_LOST(Group.SRP, true),
    /** Transitions to the commit state. */
    COMMIT_ENTERED(Group.SRP, true),
    /** Tokens lost in the commit state. */
    COMMIT_TOKEN_LOST(Group.SRP, true),
    /** Transitions to the recovery state. */
    RECOVERY_ENTERED(Group.SRP, true),
    /** Tokens lost in the recovery state. */
    RECOVERY_TOKEN_LOST(Group.SRP, true),
    /** Gather rounds that timed out without consensus. */
    CONSENSUS_TIMEOUTS(Group.SRP, true),
    /** Datagrams dropped as malformed. */
    RX_MSG_DROPPED(Group.SRP, true),
    /** Milliseconds since the last token was accepted. */
    TIME_SINCE_TOKEN_LAST_RECEIVED(Group.SRP, false),
    /** The mean time between two tokens in milliseconds, over the last 100 tokens. */
    MTT_RX_TOKEN(Group.SRP, false),
    /** The mean time that this member kept the token in milliseconds, over the last 100 tokens. */
    AVG_TOKEN_WORKLOAD(Group.SRP, false),
    /** The mean number of queued frames when the token arrived, over the last 100 tokens. */
    AVG_BACKLOG_CALC(Group.SRP, false),
    /** Gather rounds since the last ring was installed. */
    CONTINUOUS_GATHER(Group.SRP, false),
    /** Consecutive send failures. Always 0 with knet, which counts errors per link. */
    CONTINUOUS_SENDMSG_FAILURES(Group.SRP, false),
    /** 1 if repeated gather rounds have failed to form a ring, otherwise 0. */
    FIREWALL_ENABLED_OR_NIC_FAILURE(Group.SRP, false),
    /** The free capacity of the send queue, in frames. */
    MSG_QUEUE_AVAIL(Group.PG, false),
    /** The number of frames in the send queue. */
    MSG_RESERVED(Group.PG, false);

    /** The protocol layer, which determines the prefix of Corosync's key. */
    public enum Group {
        /** The single ring protocol. */
        SRP,
        /** The layer that packs and fragments messages (totempg in Corosync). */
        PG
    }

    private final Group group;
    private final boolean counted;

    RingCounter(Group group, boolean counted) {
        this.group = group;
        this.counted = counted;
    }

    /** Returns the protocol layer. */
    public Group group() {
        return group;
    }

    /** Returns true for a counter, which increases from 0 and can be reset, and false for a gauge. */
    public boolean isCounted() {
        return counted;
    }
}
