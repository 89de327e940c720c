package carousel.service.maglev.internal.balancer.packet.counter;

import java.util.Map;

/**
 * Packet and byte counters. They are plain fields, unlike {@link EnumCounters}, because every packet updates them. One
 * thread writes them, and other threads see the values after it has released its lock.
 */
public final class TrafficCounters {
    private long packets;
    private long bytes;

    public void add(int packetBytes) {
        packets++;
        bytes += packetBytes;
    }

    /** Adds the counters to the map, unless no packet has been counted. */
    void report(String prefix, Map<String, Long> to) {
        if (packets != 0) {
            to.put(prefix + "packets", packets);
            to.put(prefix + "bytes", bytes);
        }
    }
}
