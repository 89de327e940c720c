package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.ConnectionHash;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the clients of a service with affinity.
 *
 * @param highMask the prefix bits in the high half of a source address
 * @param lowMask the prefix bits in the low half
 * @param serviceHash the service's part of a client's key, which keeps the affinities of two services apart
 */
public record ClientPrefix(long highMask, long lowMask, long serviceHash) {
    /** Returns null if the address has no affinity. */
    static @Nullable ClientPrefix of(VirtualAddress address, ConnectionHash keys) {
        Affinity affinity = address.affinity();
        if (affinity == null) {
            return null;
        }
        PackedAddress packed = PackedAddress.of(address.address());
        // An IPv4 address occupies the last 32 of the 128 bits.
        int bits = affinity.prefixLength() + (packed.isV6() ? 0 : Affinity.WHOLE_ADDRESS - Integer.SIZE);
        return new ClientPrefix(
                leadingOnes(bits),
                leadingOnes(bits - Long.SIZE),
                keys.ofDestination(packed.isV6(), packed.high(), packed.low(), address.protocol(), address.port()));
    }

    private static long leadingOnes(int count) {
        return count <= 0 ? 0 : -1L << (Long.SIZE - Math.min(count, Long.SIZE));
    }
}
