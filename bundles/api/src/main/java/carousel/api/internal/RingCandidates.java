package carousel.api.internal;

/** A user of the link layer's heartbeat that knows which nodes its ring needs. Use it on the event loop. */
public interface RingCandidates {
    /** Returns whether a node is a member of the ring or a candidate for the next one, and has not failed. */
    boolean isCandidate(int nodeId);
}
