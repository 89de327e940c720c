package carousel.service.maglev.internal.common.ip;

/**
 * A packet's addresses, protocol and ports. One instance is reused for all packets. Each address is stored in two
 * longs; an IPv4 address occupies the lower 32 bits of the "low" one.
 */
public final class Flow {
    public boolean isV6;
    public long sourceHigh;
    public long sourceLow;
    public long destinationHigh;
    public long destinationLow;
    public int protocol;
    boolean hasPorts;
    public int sourcePort;
    public int destinationPort;

    /** Swaps source and destination, so that a packet from a virtual address can be looked up as the flow to it. */
    public void reverse() {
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

    public void ports(int both) {
        hasPorts = true;
        sourcePort = both >>> 16;
        destinationPort = both & 0xffff;
    }

    public void noPorts() {
        hasPorts = false;
        sourcePort = 0;
        destinationPort = 0;
    }
}
