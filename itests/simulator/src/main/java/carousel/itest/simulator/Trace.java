package carousel.itest.simulator;

import carousel.api.totem.ConfigurationChange;

/** Sees everything that happens, for logs and pictures. */
public interface Trace {
    /** What becomes of a copy of a datagram on its way. */
    enum DatagramOutcome {
        /** It arrives. */
        ARRIVES,
        /** It arrives once more. */
        DUPLICATED,
        /** It arrives late and may be overtaken. */
        LATE,
        /** It arrives with bytes changed. */
        DAMAGED,
        /** It never arrives. */
        LOST
    }

    /**
     * A copy of a datagram goes from one node to another.
     *
     * @param datagram never changed; the same array for all copies
     * @param arrivalNanos when it arrives; the present for one that does not
     */
    void carried(int from, int to, byte[] datagram, long arrivalNanos, DatagramOutcome fate);

    /** Called for a packet of the link layer that does not contain a whole Totem datagram, such as a ping. */
    default void linkPacket(int from, int to, int link, String description, DatagramOutcome fate) {}

    /** Something happened at a node, or to all for node 0. */
    void noted(int node, String what);

    /** A node gets another configuration; {@link #noted} tells of it, too. */
    default void changed(int node, ConfigurationChange change) {}

    /** A node gets a message of an application on another node, or its own. */
    default void delivered(int node, int senderNodeId) {}
}
