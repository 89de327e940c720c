package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.os.SystemCallException;
import carousel.itest.doubles.FakeNextHop;
import com.sun.jna.Memory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Loads the XDP program without attaching it to an interface. It can trace packets but receives no traffic. */
public final class DetachedPlane implements DataPlane, AutoCloseable {
    private static final int BUCKETS = 1024;

    private @Nullable KernelState kernel;

    /** Creates a data plane that loads the XDP program when the first forwarding state is installed. */
    public DetachedPlane() {}

    @Override
    public String name() {
        return "xdp";
    }

    @Override
    public void install(ForwardingState state) throws IOException {
        XdpPlane.load();
        try {
            KernelState running = kernel;
            if (running == null || !running.install(state)) {
                close();
                running = new KernelState(state, BUCKETS, System::nanoTime, null, null);
                kernel = running;
                running.install(state);
            }
            running.releasePreviousState();
            markAllReachable(running);
        } catch (SystemCallException e) {
            throw XdpPlane.withRemedy(e);
        }
    }

    private static void markAllReachable(KernelState state) throws IOException {
        int bytes = LibBpf.libbpf_num_possible_cpus() * KernelState.NEXT_HOP_BYTES;
        for (int row : state.members().keySet()) {
            Memory nextHop = state.program().get("ways", row, bytes);
            FakeNextHop.markReachable(nextHop.getByteBuffer(0, bytes), KernelState.NEXT_HOP_BYTES);
            state.program().put("ways", row, nextHop);
        }
    }

    @Override
    public Map<String, Long> counters() {
        return Map.of();
    }

    @Override
    public Verdict trace(ByteBuffer packet) {
        KernelState running = kernel;
        if (running == null) {
            return new Verdict.Passed();
        }
        try {
            return Tracer.trace(running, packet);
        } catch (IOException e) {
            throw new IllegalStateException("Cannot trace the packet through the XDP program: " + e.getMessage(), e);
        }
    }

    /** Returns the loaded program and its tables, or null before the first state. */
    @Nullable
    KernelState kernel() {
        return kernel;
    }

    @Override
    public void close() {
        if (kernel != null) {
            kernel.close();
        }
        kernel = null;
    }
}
