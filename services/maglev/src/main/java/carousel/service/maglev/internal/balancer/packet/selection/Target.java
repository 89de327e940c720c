package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.SharedFlows;
import carousel.service.maglev.internal.balancer.packet.Encapsulator;
import carousel.service.maglev.internal.balancer.packet.counter.CounterRegistry;
import carousel.service.maglev.internal.balancer.packet.counter.EnumCounters;
import carousel.service.maglev.internal.balancer.packet.counter.TargetCounter;
import carousel.service.maglev.internal.balancer.packet.counter.TrafficCounters;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import org.jspecify.annotations.Nullable;

/** One backend of a pool, with the data that is needed to forward packets to it. */
public final class Target {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long PATH_MTU_NANOS = 600 * NANOS_PER_SECOND;

    public final String pool;

    /** The backend's id in connection entries. Ids are reused, so {@link #generation} tells their users apart. */
    public final int id;

    public final int generation;
    public final TrafficCounters traffic;
    public final EnumCounters<TargetCounter> counts;

    /** Null for direct routing. */
    public final @Nullable Encapsulator encapsulation;

    public final Backend backend;
    public final PackedAddress address;
    final BackendId backendId;

    /** A copy of {@code backend.state()}, which saves a cache miss per packet. */
    private final Backend.State state;

    private boolean isLocal;
    private int linkMtuBytes = Integer.MAX_VALUE;
    private int pathMtuBytes;
    private long pathMtuUntilNanos;

    Target(
            String pool,
            Backend backend,
            int id,
            int generation,
            CounterRegistry registry,
            @Nullable Encapsulator encapsulation) {
        this.pool = pool;
        this.backend = backend;
        state = backend.state();
        address = PackedAddress.of(backend.address());
        backendId = BackendId.of(pool, backend);
        this.id = id;
        this.generation = generation;
        traffic = registry.targetTraffic(pool, backend.name());
        counts = registry.target(pool, backend.name());
        this.encapsulation = encapsulation;
    }

    /** Returns whether the backend accepts a packet. A draining backend accepts only packets of existing flows. */
    public boolean accepts(boolean isNew) {
        return state == Backend.State.UP || (state == Backend.State.DRAINING && !isNew);
    }

    /** Returns whether the backend runs on this host. It then gets its packets without a tunnel. */
    public boolean isLocal() {
        return isLocal;
    }

    void setPath(BackendPath path) {
        isLocal = path.isLocal();
        linkMtuBytes = path.mtuBytes();
    }

    /** Records, for ten minutes, the path MTU that a router reported. */
    void setPathMtu(int bytes, long nowNanos) {
        pathMtuBytes = bytes;
        pathMtuUntilNanos = nowNanos + PATH_MTU_NANOS;
    }

    /** Copies the path MTU from the same backend in the previous state. */
    void inheritPathMtu(Target before) {
        pathMtuBytes = before.pathMtuBytes;
        pathMtuUntilNanos = before.pathMtuUntilNanos;
    }

    /** Gives the path MTU to another plane, or takes it from there if only that plane knows one. */
    void exchangePathMtu(SharedFlows other, long nowNanos) {
        if (pathMtuBytes != 0 && nowNanos - pathMtuUntilNanos < 0) {
            other.setPathMtu(backendId, pathMtuBytes, (int) ((pathMtuUntilNanos - nowNanos) / NANOS_PER_SECOND));
        } else {
            setPathMtu(other.pathMtuBytes(backendId), nowNanos);
        }
    }

    /** Returns the maximum length of a packet to this backend, including any tunnel headers. */
    public int mtu(int configuredBytes, long nowNanos) {
        if (pathMtuBytes != 0 && nowNanos - pathMtuUntilNanos >= 0) {
            pathMtuBytes = 0;
        }
        int bytes = Math.min(configuredBytes, linkMtuBytes);
        return pathMtuBytes == 0 ? bytes : Math.min(pathMtuBytes, bytes);
    }
}
