package carousel.totem.internal;

import carousel.api.totem.RingState;
import carousel.totem.internal.membership.GatherReason;
import java.nio.ByteBuffer;

/**
 * The state of a member, and the transitions that the parts of the protocol can trigger. It gives no access to the
 * other parts, so the constructor of each part lists all that it depends on.
 */
public interface RingTransitions {
    RingState current();

    default boolean is(RingState state) {
        return current() == state;
    }

    /** Moves from any state to GATHER to find the members of the next ring (protocol rule G-1). */
    void gather(GatherReason reason);

    /** Forms a ring with this node as its only member, without waiting for other nodes (protocol rule U-3). */
    void withdraw();

    /** Proposes the agreed candidates as a ring by creating a commit token (protocol rule K-1). */
    void propose();

    /** Commits the ring of a received commit token that lists exactly the candidates (protocol rule K-4). */
    void accept(ByteBuffer token, int at, int length);

    /**
     * Moves from COMMIT to RECOVERY when the commit token returns with every member's entry (protocol rules K-6, K-7,
     *
     */
    void recover(ByteBuffer commitToken, int at);

    /**
     * Sends the ring's first token when all members have entered RECOVERY. Only the representative does this, once
     * (protocol rule K-8).
     */
    void originateToken();

    /** Moves from RECOVERY to OPERATIONAL and replaces the old ring. */
    void install();

    /**
     * Handles a token timeout by entering GATHER or, if already in GATHER, by starting the next round (protocol rule
     *
     */
    void tokenLost();

    /** Moves to GATHER with this node marked as failed, because it cannot receive messages (protocol rule T-12). */
    void failedToReceive();
}
