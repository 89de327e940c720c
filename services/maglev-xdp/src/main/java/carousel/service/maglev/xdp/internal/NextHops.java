package carousel.service.maglev.xdp.internal;

import com.sun.jna.Memory;
import java.io.IOException;

/** Fills the BPF map of next hops ({@code ways}) for test runs, in which the kernel's route lookup finds nothing. */
final class NextHops {
    static final int ROW_BYTES = 56;

    // Fields of struct way.
    private static final int NEXT_LOOKUP = 24;
    private static final int INTERFACE = 32;
    private static final int MTU = 36;
    private static final int MACS = 40;

    /** The index of the loopback interface, on which the packets of a BPF test run arrive. */
    private static final int LOOPBACK = 1;

    private static final int MTU_BYTES = 1500;
    private static final long DUMMY_MACS = 0x0200_0000_0000_0802L;

    private NextHops() {}

    /** Marks all backends of the state as reachable on the same network as the clients. */
    static void markAllReachable(KernelState state) throws IOException {
        int processors = LibBpf.libbpf_num_possible_cpus();
        for (int row : state.members().keySet()) {
            Memory nextHop = state.program().get("ways", row, processors * ROW_BYTES);
            for (int at = 0; at < processors * ROW_BYTES; at += ROW_BYTES) {
                nextHop.setLong(at + NEXT_LOOKUP, Long.MAX_VALUE);
                nextHop.setInt(at + INTERFACE, LOOPBACK);
                nextHop.setInt(at + MTU, MTU_BYTES);
                nextHop.setLong(at + MACS, DUMMY_MACS);
            }
            state.program().put("ways", row, nextHop);
        }
    }
}
