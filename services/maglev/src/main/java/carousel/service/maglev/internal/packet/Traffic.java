package carousel.service.maglev.internal.packet;

import java.util.Map;

/**
 * Packet and byte counters, separate from {@link Tally} because every packet updates them. One thread writes, and
 * releasing its lock publishes the values. Any thread may read.
 */
final class Traffic {
    private long packets;
    private long bytes;

    void add(int packetBytes) {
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
