package carousel.totemudp.internal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** The transport's open sockets. Use them on the node's event loop only. */
interface DatagramSockets extends AutoCloseable {
    /** Receives datagrams on the node's event loop. */
    @FunctionalInterface
    interface Receiver {
        /** Handles a datagram. The buffer is valid only during the call. */
        void received(InetSocketAddress source, ByteBuffer datagram);
    }

    /** Sends the bytes between position and limit. A datagram that cannot be sent immediately is dropped. */
    void send(ByteBuffer datagram, InetSocketAddress target);

    @Override
    void close();
}
