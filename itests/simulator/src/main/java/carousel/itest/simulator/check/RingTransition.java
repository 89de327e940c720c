package carousel.itest.simulator.check;

import carousel.api.totem.ConfigurationChange;
import org.jspecify.annotations.Nullable;

/**
 * How a node came from one ring to the next.
 *
 * @param log the node
 * @param from the ring it had installed before, null for its first
 * @param transitional the transitional configuration on the way
 * @param positionBefore the last message before that configuration which nobody may miss, and one
 * @param packetsBefore packets delivered before it
 * @param packetsAfter packets delivered behind it
 * @param messagesAfter which messages these completed, as a checksum of their places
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
