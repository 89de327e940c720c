package carousel.service.maglev.internal.packet;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A direct-mapped cache of recent flows, which saves the service lookup and the expensive flow hash for their next
 * packets. The index is a cheap, unkeyed hash. That is safe, because a forced eviction only costs the normal lookup.
 */
final class RecentFlows {
    private static final int PLACE_BITS = 13;

    private static final class Place {
        long sourceHigh;
        long sourceLow;
        long destinationHigh;
        long destinationLow;
        long rest;
        long moment;
        long hash;

        @Nullable
        Service service;

        /** Null in an empty slot. */
        @Nullable
        Target target;
    }

    private final Place[] places = new Place[1 << PLACE_BITS];

    RecentFlows() {
        Arrays.setAll(places, i -> new Place());
    }

    /**
     * Sets the packet's service, hash and target from the entry cached at the same {@code moment}. Returns false on a
     * miss.
     */
    boolean recall(Passage packet, long moment) {
        Flow flow = packet.flow;
        long rest = rest(flow);
        Place place = place(flow, rest);
        if (place.rest != rest
                || place.sourceLow != flow.sourceLow
                || place.moment != moment
                || place.destinationLow != flow.destinationLow
                || place.sourceHigh != flow.sourceHigh
                || place.destinationHigh != flow.destinationHigh
                || place.target == null) {
            return false;
        }
        packet.service = place.service;
        packet.hash = place.hash;
        packet.target = place.target;
        return true;
    }

    void note(Passage packet, long moment) {
        Flow flow = packet.flow;
        long rest = rest(flow);
        Place place = place(flow, rest);
        place.sourceHigh = flow.sourceHigh;
        place.sourceLow = flow.sourceLow;
        place.destinationHigh = flow.destinationHigh;
        place.destinationLow = flow.destinationLow;
        place.rest = rest;
        place.moment = moment;
        place.service = packet.service;
        place.hash = packet.hash;
        place.target = packet.target;
    }

    void clear() {
        for (Place place : places) {
            place.service = null;
            place.target = null;
        }
    }

    /** Packs the flow's family, protocol and ports. */
    private static long rest(Flow flow) {
        long kind = ((long) flow.protocol << 1) | (flow.isV6 ? 1 : 0);
        return (kind << Integer.SIZE) | ((long) flow.sourcePort << Short.SIZE) | flow.destinationPort;
    }

    private Place place(Flow flow, long rest) {
        long mixed = (Long.rotateLeft(flow.sourceLow, Integer.SIZE) + flow.sourceHigh + rest) * 0x9E37_79B9_7F4A_7C15L;
        return places[(int) (mixed >>> (Long.SIZE - PLACE_BITS))];
    }
}
