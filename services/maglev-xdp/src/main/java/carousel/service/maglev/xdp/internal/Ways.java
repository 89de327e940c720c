package carousel.service.maglev.xdp.internal;

import com.sun.jna.Memory;
import java.io.IOException;

/** Fills the next-hop map {@code ways} for an unattached program, for which the kernel's route lookup finds nothing. */
final class Ways {
    static final int ROW_BYTES = 56;

    // Fields of struct way.
    private static final int ASK_AGAIN = 24;
    private static final int INTERFACE = 32;
    private static final int MTU = 36;
    private static final int MACS = 40;

    /** The interface on which the packets of a test run arrive. */
    private static final int LOOPBACK = 1;

    private static final int MTU_BYTES = 1500;
    private static final long SOME_MACS = 0x0200_0000_0000_0802L;

    private Ways() {}

    /** Marks all backends of the state as reachable on the same network as the clients. */
    static void open(KernelState state) throws IOException {
        int processors = LibBpf.libbpf_num_possible_cpus();
        for (int row : state.members().keySet()) {
            Memory way = state.program().get("ways", row, processors * ROW_BYTES);
            for (int at = 0; at < processors * ROW_BYTES; at += ROW_BYTES) {
                way.setLong(at + ASK_AGAIN, Long.MAX_VALUE);
                way.setInt(at + INTERFACE, LOOPBACK);
                way.setInt(at + MTU, MTU_BYTES);
                way.setLong(at + MACS, SOME_MACS);
            }
            state.program().put("ways", row, way);
        }
    }
}
