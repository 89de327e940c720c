package carousel.service.maglev.internal.common.ip;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/** An IP address as two {@code long} values, in the layout of {@link Flow}. */
public record PackedAddress(boolean isV6, long high, long low) {
    public static PackedAddress of(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        return address instanceof Inet4Address
                ? new PackedAddress(false, 0, bytes.getInt() & 0xffff_ffffL)
                : new PackedAddress(true, bytes.getLong(), bytes.getLong());
    }

    public boolean isSourceOf(Flow flow) {
        return flow.isV6 == isV6 && flow.sourceLow == low && flow.sourceHigh == high;
    }

    public boolean isDestinationOf(Flow flow) {
        return flow.isV6 == isV6 && flow.destinationLow == low && flow.destinationHigh == high;
    }
}
