package carousel.itest.simulator;

import carousel.api.totem.RingId;
import carousel.itest.simulator.check.Stream;
import java.util.List;

/**
 * Services of one incarnation of a node. What they say rides on messages that the node sends anyway: so it has a place in the order of the ring, and changes nothing
 * on the wire.
 */
interface HostedServices {
    /**
     * A ring was formed, and its synchronisation begins.
     *
     * @param transitional who came along from the ring before
     */
    void ringFormed(List<Integer> transitional, List<Integer> members, RingId ring);

    /** The node sends a message; what was to be said in a synchronisation rides on one of that stream. */
    void sent(Stream stream, int number);

    /** A message of a node's incarnation was delivered. */
    void delivered(Stream stream, int sender, int incarnation, int number);

    /** Everybody has said what there was to say. */
    void activate();

    /** The synchronisation is complete. */
    void synchronised();

    /** The node died. */
    default void ended() {}
}
