package carousel.service.maglev.internal.packet;

import carousel.api.maglev.Backend;

/** A backend of a pool, as compiled for one forwarding state. */
final class Target {
    private static final long PATH_MTU_NANOS = 600_000_000_000L;

    final String pool;

    /** The id stored in connection entries. The generation distinguishes this backend from earlier users of the id. */
    final int id;

    final int generation;
    final Traffic traffic;
    final Tally<TargetCount> counts;
    final Encapsulation encapsulation;
    final Backend backend;
    /** A copy of the backend's state, which saves a cache line access. */
    private final Backend.State state;

    private int pathMtuBytes;
    private long pathMtuUntilNanos;

    Target(String pool, Backend backend, int id, int generation, Ledger ledger, Encapsulation encapsulation) {
        this.pool = pool;
        this.backend = backend;
        state = backend.state();
        this.id = id;
        this.generation = generation;
        traffic = ledger.targetTraffic(pool, backend.name());
        counts = ledger.target(pool, backend.name());
        this.encapsulation = encapsulation;
    }

    /** Returns whether the backend accepts a packet. A draining backend accepts only packets of existing flows. */
    boolean takes(boolean isNew) {
        return state == Backend.State.UP || (state == Backend.State.DRAINING && !isNew);
    }

    /** Records, for ten minutes, the path MTU that a router reported. */
    void pathMtu(int bytes, long nowNanos) {
        pathMtuBytes = bytes;
        pathMtuUntilNanos = nowNanos + PATH_MTU_NANOS;
    }

    /** Copies the path MTU from the same backend in the previous state. */
    void inheritPathMtu(Target before) {
        pathMtuBytes = before.pathMtuBytes;
        pathMtuUntilNanos = before.pathMtuUntilNanos;
    }

    /** Returns the maximum length of an outer packet to this backend. */
    int mtu(int usualBytes, long nowNanos) {
        if (pathMtuBytes != 0 && nowNanos - pathMtuUntilNanos >= 0) {
            pathMtuBytes = 0;
        }
        return pathMtuBytes == 0 ? usualBytes : Math.min(pathMtuBytes, usualBytes);
    }
}
