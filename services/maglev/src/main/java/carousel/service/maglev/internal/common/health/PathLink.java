package carousel.service.maglev.internal.common.health;

import java.io.IOException;

/** Carries the TCP, UDP or ICMP messages of one attempt to the virtual address on one backend. */
interface PathLink {
    /** Returns the local port, or the identifier of a ping. */
    int port();

    /** Fills in the message's checksum and sends it. */
    void send(byte[] message) throws IOException;

    void close();
}
