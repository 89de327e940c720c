package carousel.itest.simulator.check;

import carousel.api.internal.totem.ConfigurationChange;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a node moved from one ring to the next.
 *
 * @param log the node
 * @param from the node's previous ring, or null if this is its first
 * @param transitional the transitional configuration between the two rings
 * @param positionBefore the position after the last message that every member must deliver before that configuration
 * @param packetsBefore the number of packets delivered before that configuration
 * @param packetsAfter the number of packets delivered after it
 * @param messagesAfter a checksum of the positions of the messages that those packets completed
 */
record RingTransition(
        NodeLog log,
        @Nullable RingRecord from,
        ConfigurationChange transitional,
        int positionBefore,
        long packetsBefore,
        long packetsAfter,
        long messagesAfter) {

    boolean deliveredTheSameAs(RingTransition other) {
        return positionBefore == other.positionBefore
                && packetsBefore == other.packetsBefore
                && packetsAfter == other.packetsAfter
                && messagesAfter == other.messagesAfter;
    }

    @Override
    public String toString() {
        return log + " delivered " + packetsBefore + " packets, to message " + positionBefore + ", before and "
                + packetsAfter + " after " + transitional;
    }
}
