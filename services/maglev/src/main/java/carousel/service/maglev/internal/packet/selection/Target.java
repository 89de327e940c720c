package carousel.service.maglev.internal.packet.selection;

import carousel.api.maglev.Backend;
import carousel.service.maglev.internal.packet.Encapsulator;
import carousel.service.maglev.internal.packet.counter.CounterRegistry;
import carousel.service.maglev.internal.packet.counter.EnumCounters;
import carousel.service.maglev.internal.packet.counter.TargetCounter;
import carousel.service.maglev.internal.packet.counter.TrafficCounters;

/** One backend of a pool, with the data that is needed to forward packets to it. */
public final class Target {
    private static final long PATH_MTU_NANOS = 600_000_000_000L;

    public final String pool;

    /** The backend's id in connection entries. Ids are reused, so {@link #generation} tells their users apart. */
    public final int id;

    public final int generation;
    public final TrafficCounters traffic;
    public final EnumCounters<TargetCounter> counts;
    public final Encapsulator encapsulation;
    public final Backend backend;
    /** A copy of {@code backend.state()}, which saves a cache miss per packet. */
    private final Backend.State state;

    private int pathMtuBytes;
    private long pathMtuUntilNanos;

    Target(String pool, Backend backend, int id, int generation, CounterRegistry registry, Encapsulator encapsulation) {
        this.pool = pool;
        this.backend = backend;
        state = backend.state();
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

    /** Records, for ten minutes, the path MTU that a router reported. */
    public void pathMtu(int bytes, long nowNanos) {
        pathMtuBytes = bytes;
        pathMtuUntilNanos = nowNanos + PATH_MTU_NANOS;
    }

    /** Copies the path MTU from the same backend in the previous state. */
    void inheritPathMtu(Target before) {
        pathMtuBytes = before.pathMtuBytes;
        pathMtuUntilNanos = before.pathMtuUntilNanos;
    }

    /** Returns the maximum length of an encapsulated packet to this backend. */
    public int mtu(int defaultBytes, long nowNanos) {
        if (pathMtuBytes != 0 && nowNanos - pathMtuUntilNanos >= 0) {
            pathMtuBytes = 0;
        }
        return pathMtuBytes == 0 ? defaultBytes : Math.min(pathMtuBytes, defaultBytes);
    }
}
