package carousel.itest.simulator;

import java.nio.ByteBuffer;

/** Sees every datagram as it is sent, before the network's faults. */
@FunctionalInterface
public interface WireObserver {
    /** Called when a node broadcasts a datagram or sends it to one peer. */
    void sent(int from, ByteBuffer datagram);
}
