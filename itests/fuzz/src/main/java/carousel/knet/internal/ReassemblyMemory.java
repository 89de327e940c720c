package carousel.knet.internal;

import carousel.knet.internal.link.PeerHost;

/** Measures the link manager's reassembly buffers, which must be bounded for any input (knet-wire 3.5). */
public final class ReassemblyMemory {
    private ReassemblyMemory() {}

    /** Returns the memory of all buffers, used or pooled. Call it on the event loop. */
    public static int bytes(KnetHandle knet) {
        int sum = knet.pool.memoryBytes();
        for (PeerHost host : knet.hosts.all()) {
            sum += host.reassembly.memoryBytes();
        }
        return sum;
    }
}
