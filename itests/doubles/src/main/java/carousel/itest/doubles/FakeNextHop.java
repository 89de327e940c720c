package carousel.itest.doubles;

import java.nio.ByteBuffer;

/** Fills a next hop of the XDP program for BPF test runs, in which the kernel's route lookup finds nothing. */
public final class FakeNextHop {
    // Fields of struct way.
    private static final int NEXT_LOOKUP = 24;
    private static final int INTERFACE = 32;
    private static final int MTU = 36;
    private static final int MACS = 40;

    /** The index of the loopback interface, on which the packets of a BPF test run arrive. */
    private static final int LOOPBACK = 1;

    private static final int MTU_BYTES = 1500;
    private static final long DUMMY_MACS = 0x0200_0000_0000_0802L;

    private FakeNextHop() {}

    /**
     * Marks a backend as reachable on the same network as the clients.
     *
     * @param rows the backend's row of the map {@code ways} for each CPU, in native byte order
     */
    public static void markReachable(ByteBuffer rows, int rowBytes) {
        for (int at = 0; at < rows.capacity(); at += rowBytes) {
            rows.putLong(at + NEXT_LOOKUP, Long.MAX_VALUE);
            rows.putInt(at + INTERFACE, LOOPBACK);
            rows.putInt(at + MTU, MTU_BYTES);
            rows.putLong(at + MACS, DUMMY_MACS);
        }
    }
}
