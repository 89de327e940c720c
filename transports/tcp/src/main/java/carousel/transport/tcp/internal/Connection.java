package carousel.transport.tcp.internal;

import java.nio.ByteBuffer;

/** A connection that both ends have agreed on, or are about to. To be used on the node's loop only. */
interface Connection {
    /**
     * Sends the packets that stand back to back between position and limit, all or, when it is full or over, none.
     *
     * @param packetSizeBytes of each but perhaps the last, at most what remains
     * @return how many were given up
     */
    int send(ByteBuffer packets, int packetSizeBytes);

    /** Ends it, and no news follows. What was sent before goes out as far as the system takes it now. */
    void close();

    /** Ends it without a word: what is on its way is given up, and no news follows. */
    void abort();

    /** Ends the connection and reports that, if a key change has outdated it. */
    default void closeIfOutdated() {}
}
