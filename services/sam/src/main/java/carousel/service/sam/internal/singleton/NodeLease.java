package carousel.service.sam.internal.singleton;

import carousel.api.totem.Lease;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Holds the node's current lease, and passes each change to the running instances. Thread-safe, and never blocks. */
public final class NodeLease {
    private final LongSupplier clockNanos;

    /** The leases of the instances, by fencing token. */
    private final Map<Long, InstanceLease> instances = new HashMap<>();

    private volatile Lease current = Lease.NOT_REQUIRED;

    /** Creates a holder that reads the clock of the node's event loop from {@code clockNanos}. */
    public NodeLease(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    public Lease current() {
        return current;
    }

    /** Applies a lease, and returns when all guards have it. Returns false if it merely renews the previous one. */
    public synchronized boolean update(Lease next) {
        Lease previous = current;
        current = next;
        instances.values().forEach(instance -> instance.update(next));
        long nowNanos = clockNanos.getAsLong();
        return previous.hasEnded(nowNanos)
                || next.hasEnded(nowNanos)
                || InstanceLease.hasGap(previous, next)
                || !next.times().equals(previous.times());
    }

    /** Ends the lease, because its changes are no longer reported. */
    public synchronized void end() {
        update(new Lease(current.times(), clockNanos.getAsLong(), current.firstRingSequence()));
    }

    /** Creates the permit for an instance whose start was decided under this lease. */
    synchronized Permit grant(long token, Lease decided) {
        InstanceLease instance = new InstanceLease(decided, clockNanos);
        instance.update(current);
        instances.put(token, instance);
        return new Permit(token, instance);
    }

    /** Forgets the lease of an instance that has exited or never started. */
    synchronized void release(long token) {
        instances.remove(token);
    }
}
