package carousel.service.maglev.internal.packet;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds a packet's service by its destination, in an immutable hash table with open addressing. */
final class Services {
    private static final Comparator<Service> SPECIFIC_LAST = Comparator.comparingInt(
                    (Service service) -> service.address().protocol())
            .thenComparingInt(service -> service.address().port());

    private final @Nullable Service[] services;

    /** Three words per slot: two for the address, and one for family, protocol and port. */
    private final long[] keys;

    private final int mask;
    private final Service[] all;

    /** The addresses of {@link #all}, in the same order. */
    private final AddressWords[] addresses;

    Services(List<Service> services) {
        int capacity = Integer.highestOneBit(Math.max(1, services.size())) * 4;
        this.services = new Service[capacity];
        keys = new long[capacity * 3];
        mask = capacity - 1;
        all = services.stream().sorted(SPECIFIC_LAST).toArray(Service[]::new);
        addresses = new AddressWords[all.length];
        for (int i = 0; i < all.length; i++) {
            Service service = all[i];
            AddressWords words = AddressWords.of(service.address().address());
            addresses[i] = words;
            long kind = kind(
                    words.isV6(),
                    service.address().protocol(),
                    service.address().port());
            int place = hash(words.high(), words.low(), kind);
            while (this.services[place & mask] != null) {
                place++;
            }
            place &= mask;
            this.services[place] = service;
            keys[place * 3] = words.high();
            keys[place * 3 + 1] = words.low();
            keys[place * 3 + 2] = kind;
        }
    }

    private static long kind(boolean isV6, int protocol, int port) {
        return (isV6 ? 1L << Integer.SIZE : 0) | protocol << Short.SIZE | port;
    }

    private int hash(long high, long low, long kind) {
        long mixed = (high * 31 + low) * 0x9E37_79B9_7F4A_7C15L + kind * 0xC2B2_AE3D_27D4_EB4FL;
        return (int) (mixed >>> Integer.SIZE) & mask;
    }

    /**
     * Returns the service for the exact port, else the one for all ports, else the one for all protocols, else null.
     */
    @Nullable
    Service find(Flow flow) {
        Service exact = find(flow, flow.protocol, flow.destinationPort);
        if (exact != null) {
            return exact;
        }
        Service anyPort = flow.destinationPort == 0 ? null : find(flow, flow.protocol, 0);
        return anyPort != null ? anyPort : find(flow, 0, 0);
    }

    private @Nullable Service find(Flow flow, int protocol, int port) {
        long kind = kind(flow.isV6, protocol, port);
        for (int i = hash(flow.destinationHigh, flow.destinationLow, kind); ; i++) {
            int place = i & mask;
            Service service = services[place];
            if (service == null
                    || (keys[place * 3 + 2] == kind
                            && keys[place * 3 + 1] == flow.destinationLow
                            && keys[place * 3] == flow.destinationHigh)) {
                return service;
            }
        }
    }

    /**
     * Returns a service for the destination and protocol, ignoring the port, for packets that have no port. Prefers the
     * least specific service.
     *
     * @param protocol 0 for any
     */
    @Nullable
    Service findWithoutPort(Flow flow, int protocol) {
        for (int i = 0; i < all.length; i++) {
            int taken = all[i].address().protocol();
            if ((taken == 0 || protocol == 0 || taken == protocol) && addresses[i].isDestinationOf(flow)) {
                return all[i];
            }
        }
        return null;
    }
}
