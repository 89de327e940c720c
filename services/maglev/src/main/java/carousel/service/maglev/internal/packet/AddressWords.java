package carousel.service.maglev.internal.packet;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/** An IP address as two {@code long} values, in the layout of {@link Flow}. */
record AddressWords(boolean isV6, long high, long low) {
    static AddressWords of(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        return address instanceof Inet4Address
                ? new AddressWords(false, 0, bytes.getInt() & 0xffff_ffffL)
                : new AddressWords(true, bytes.getLong(), bytes.getLong());
    }

    boolean isSourceOf(Flow flow) {
        return flow.isV6 == isV6 && flow.sourceLow == low && flow.sourceHigh == high;
    }

    boolean isDestinationOf(Flow flow) {
        return flow.isV6 == isV6 && flow.destinationLow == low && flow.destinationHigh == high;
    }
}
