package carousel.itest.simulator;

import java.nio.ByteBuffer;

/** Decides what the network loses on purpose. */
@FunctionalInterface
public interface DatagramFilter {
    /**
     * Returns whether to drop the datagram on this path. It lies between position and limit, in little-endian order.
     */
    boolean drops(int from, int to, ByteBuffer datagram);
}
