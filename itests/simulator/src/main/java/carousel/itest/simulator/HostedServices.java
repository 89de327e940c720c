package carousel.itest.simulator;

import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.simulator.check.Stream;
import java.util.List;

/**
 * The services of one incarnation of a node. The simulator attaches their messages to messages that the node sends
 * anyway, so they follow the ring's total order without changing the datagrams.
 */
interface HostedServices {
    /**
     * Called when a ring has formed and its synchronisation begins.
     *
     * @param transitional the members that come from the same previous ring
     */
    void ringFormed(List<Integer> transitional, List<Integer> members, RingId ring);

    /** Called before the node delivers the messages of a transitional configuration. */
    default void ringEnding() {}

    /** Called when the node sends a message. Synchronisation data is attached only to the synchronisation stream. */
    void sent(Stream stream, int number);

    /** Called when the node delivers a message from an incarnation of a sender. */
    void delivered(Stream stream, int sender, int incarnation, int number);

    /** Called when all members have sent their synchronisation data. */
    void activate();

    /** The synchronisation is complete. */
    void synchronised();

    /** Called when the ring reports a change of its lease. */
    default void leaseChanged(Lease lease) {}

    /** The node died. */
    default void ended() {}

    /** Advances the synchronisation at a token visit. Returns false if that needs a further visit. */
    default boolean process() {
        return true;
    }
}
