package carousel.itest.simulator;

import carousel.api.internal.totem.ConfigurationChange;

/** Receives all events of a simulation, to write logs and charts. */
public interface Trace {
    /** What the network does with one copy of a datagram. */
    enum DatagramOutcome {
        /** The copy arrives normally. */
        ARRIVES,
        /** The copy is a duplicate. */
        DUPLICATED,
        /** The copy is delayed and may be overtaken. */
        LATE,
        /** The copy is corrupted. */
        DAMAGED,
        /** The copy is lost. */
        LOST
    }

    /**
     * Called for each copy of a datagram from one node to another.
     *
     * @param datagram must not be modified; all copies share the array
     * @param arrivalNanos the arrival time, or the current time if the copy is lost
     */
    void carried(int from, int to, byte[] datagram, long arrivalNanos, DatagramOutcome fate);

    /** Called for a packet of the link layer that does not contain a whole Totem datagram, such as a ping. */
    default void linkPacket(int from, int to, int link, String description, DatagramOutcome fate) {}

    /** Called with the description of an event at a node, or at all nodes if the id is 0. */
    void noted(int node, String what);

    /** Called when a node's membership changes. {@link #noted} also reports the change. */
    default void changed(int node, ConfigurationChange change) {}

    /** Called when a node delivers an application message, which may be its own. */
    default void delivered(int node, int senderNodeId) {}
}
