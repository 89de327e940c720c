package carousel.service.maglev.internal.packet;

/**
 * A packet's addresses, protocol and ports. Reused for each packet. An IPv4 address is the lower half of the low word.
 */
final class Flow {
    boolean isV6;
    long sourceHigh;
    long sourceLow;
    long destinationHigh;
    long destinationLow;
    int protocol;
    boolean hasPorts;
    int sourcePort;
    int destinationPort;

    /** Swaps source and destination, so that a packet from a virtual address can be looked up as the flow to it. */
    void reverse() {
        long high = sourceHigh;
        long low = sourceLow;
        int port = sourcePort;
        sourceHigh = destinationHigh;
        sourceLow = destinationLow;
        sourcePort = destinationPort;
        destinationHigh = high;
        destinationLow = low;
        destinationPort = port;
    }

    void ports(int both) {
        hasPorts = true;
        sourcePort = both >>> 16;
        destinationPort = both & 0xffff;
    }

    void noPorts() {
        hasPorts = false;
        sourcePort = 0;
        destinationPort = 0;
    }
}
