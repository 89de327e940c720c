package carousel.transport.tcp.internal;

import java.nio.ByteBuffer;

/** A connection that is open or is still being set up. Use it only on the event loop. */
interface LinkConnection {
    /**
     * Sends the consecutive packets between the buffer's position and limit. If the queue is full or the connection is
     * closed, all of them are dropped.
     *
     * @param packetSizeBytes the size of each packet, at most the remaining bytes; the last packet may be shorter
     * @return the number of dropped packets
     */
    int send(ByteBuffer packets, int packetSizeBytes);

    /** Flushes as much as the socket accepts and closes the connection. The listener gets no further calls. */
    void close();

    /** Resets the connection and discards unsent data. The listener gets no further calls. */
    void abort();

    /** Closes the connection and notifies the listener if it was authenticated with a key that has been replaced. */
    default void closeIfOutdated() {}
}
