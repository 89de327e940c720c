package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.service.maglev.internal.common.ip.Flow;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds a packet's service by its destination, in an immutable hash table with open addressing. */
public final class VirtualServiceTable {
    private static final Comparator<VirtualService> SPECIFIC_LAST = Comparator.comparingInt(
                    (VirtualService service) -> service.address().protocol())
            .thenComparingInt(service -> service.address().port());

    private final @Nullable VirtualService[] services;

    /** Three words per slot: two for the address, and one for family, protocol and port. */
    private final long[] keys;

    private final int mask;
    private final VirtualService[] all;

    /** The addresses of {@link #all}, in the same order. */
    private final PackedAddress[] addresses;

    VirtualServiceTable(List<VirtualService> services) {
        int capacity = Integer.highestOneBit(Math.max(1, services.size())) * 4;
        this.services = new VirtualService[capacity];
        keys = new long[capacity * 3];
        mask = capacity - 1;
        all = services.stream().sorted(SPECIFIC_LAST).toArray(VirtualService[]::new);
        addresses = new PackedAddress[all.length];
        for (int i = 0; i < all.length; i++) {
            VirtualService service = all[i];
            PackedAddress packed = PackedAddress.of(service.address().address());
            addresses[i] = packed;
            long kind = kind(
                    packed.isV6(),
                    service.address().protocol(),
                    service.address().port());
            int index = hash(packed.high(), packed.low(), kind);
            while (this.services[index & mask] != null) {
                index++;
            }
            index &= mask;
            this.services[index] = service;
            keys[index * 3] = packed.high();
            keys[index * 3 + 1] = packed.low();
            keys[index * 3 + 2] = kind;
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
    public @Nullable VirtualService find(Flow flow) {
        VirtualService exact = find(flow, flow.protocol, flow.destinationPort);
        if (exact != null) {
            return exact;
        }
        VirtualService anyPort = flow.destinationPort == 0 ? null : find(flow, flow.protocol, 0);
        return anyPort != null ? anyPort : find(flow, 0, 0);
    }

    private @Nullable VirtualService find(Flow flow, int protocol, int port) {
        long kind = kind(flow.isV6, protocol, port);
        for (int i = hash(flow.destinationHigh, flow.destinationLow, kind); ; i++) {
            int index = i & mask;
            VirtualService service = services[index];
            if (service == null
                    || (keys[index * 3 + 2] == kind
                            && keys[index * 3 + 1] == flow.destinationLow
                            && keys[index * 3] == flow.destinationHigh)) {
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
    public @Nullable VirtualService findWithoutPort(Flow flow, int protocol) {
        for (int i = 0; i < all.length; i++) {
            int taken = all[i].address().protocol();
            if ((taken == 0 || protocol == 0 || taken == protocol) && addresses[i].isDestinationOf(flow)) {
                return all[i];
            }
        }
        return null;
    }

    /** Returns whether the host gets the other ports of the service's address. */
    public boolean sharesAddressWithHost(VirtualService service) {
        for (VirtualService other : all) {
            if (other.address().otherPortsLocal()
                    && other.address().address().equals(service.address().address())) {
                return true;
            }
        }
        return false;
    }
}
