package carousel.itest.verify.maglev;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Verdict;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import carousel.service.maglev.xdp.internal.DetachedPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * Chains the data planes as on a node: the kernel program first, then the user-space plane for the packets it passes
 * on.
 */
public final class ChainedPlanes implements DataPlane, AutoCloseable {
    private final DetachedPlane kernel = new DetachedPlane();
    private final MemoryPlane userSpace = new MemoryPlane(System::nanoTime);

    /** Loads nothing before the first state. */
    public ChainedPlanes() {}

    /** Returns the plane that runs in the kernel. */
    public DetachedPlane kernel() {
        return kernel;
    }

    @Override
    public String name() {
        return kernel.name();
    }

    @Override
    public void install(ForwardingState state) throws IOException {
        userSpace.install(state);
        kernel.install(state);
    }

    @Override
    public Map<String, Long> counters() {
        return Map.of();
    }

    @Override
    public Verdict trace(ByteBuffer packet) {
        Verdict verdict = kernel.trace(packet);
        return verdict instanceof Verdict.Passed ? userSpace.trace(packet) : verdict;
    }

    @Override
    public void close() {
        kernel.close();
    }
}
