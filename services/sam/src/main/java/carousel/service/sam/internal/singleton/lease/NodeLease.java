package carousel.service.sam.internal.singleton.lease;

import carousel.api.internal.os.HostWatchdog;
import carousel.api.loop.EventLoop;
import carousel.api.totem.Lease;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Holds the node's current lease, and passes each change to the running instances. Thread-safe, and never blocks. */
public final class NodeLease {
    private final LongSupplier clockNanos;
    private final LongSupplier suspendedNanos;

    /** The leases of the instances, by fencing token. */
    private final Map<Long, InstanceLease> instances = new HashMap<>();

    private volatile Lease current = Lease.NOT_REQUIRED;

    /** Enforces the end of a lease for instances that hold more than processes. */
    private volatile @Nullable HostWatchdog watchdog;

    /** The node's event loop; null while the node has none, so that no deadline is renewed. */
    private volatile @Nullable EventLoop nodeLoop;

    /** Creates a holder for a host that is never suspended. */
    public NodeLease(LongSupplier clockNanos) {
        this(clockNanos, () -> 0);
    }

    /** Creates a holder that reads the two clocks of the node's event loop from these suppliers. */
    public NodeLease(LongSupplier clockNanos, LongSupplier suspendedNanos) {
        this.clockNanos = clockNanos;
        this.suspendedNanos = suspendedNanos;
    }

    public Lease current() {
        return current.afterSuspend(suspendedNanos.getAsLong());
    }

    /** Sets the watchdog for the instances that start from now on. */
    public void useWatchdog(@Nullable HostWatchdog next) {
        watchdog = next;
    }

    public void useLoop(@Nullable EventLoop next) {
        nodeLoop = next;
    }

    public boolean usesLoop(EventLoop other) {
        return other.equals(nodeLoop);
    }

    /** Renews the deadlines in a ring without a lease. The node's event loop does it, because only it serves the ring. */
    public void requestRenewal() {
        EventLoop loop = nodeLoop;
        if (loop != null && !current.isRequired()) {
            loop.tryExecute(this::renew);
        }
    }

    private synchronized void renew() {
        instances.values().forEach(instance -> instance.update(current));
    }

    public boolean usesWatchdog(HostWatchdog other) {
        return other.equals(watchdog);
    }

    /** Returns the time in which the watchdog resets the host, or 0 if none is armed. */
    public long resetMillis() {
        HostWatchdog present = watchdog;
        return present == null ? 0 : present.resetMillis();
    }

    public boolean isArmingWatchdog() {
        HostWatchdog present = watchdog;
        return present != null && present.isArming();
    }

    /** Stops the watchdog's keepalives until the hold is released. Returns empty if no watchdog is armed. */
    public Optional<HostWatchdog.Hold> stopKeepalives() {
        HostWatchdog present = watchdog;
        return present == null ? Optional.empty() : present.hold(() -> true);
    }

    /** Applies a lease, and returns when all guards have it. Returns false if it merely renews the previous one. */
    public synchronized boolean update(Lease next) {
        Lease previous = current;
        current = next;
        instances.values().forEach(instance -> instance.update(next));
        long nowNanos = clockNanos.getAsLong();
        return previous.hasEnded(nowNanos)
                || next.hasEnded(nowNanos)
                || next.suspendedNanos() != previous.suspendedNanos()
                || InstanceLease.hasGap(previous, next)
                || !next.times().equals(previous.times());
    }

    /** Ends the lease, because its changes are no longer reported. */
    public synchronized void end() {
        update(new Lease(
                current.times(), clockNanos.getAsLong(), current.firstRingSequence(), current.suspendedNanos()));
    }

    /** Creates the permit for an instance whose start was decided under this lease. */
    public synchronized Permit grant(long token, Lease decided) {
        InstanceLease instance = new InstanceLease(decided, clockNanos, suspendedNanos);
        instance.update(current);
        instances.put(token, instance);
        return new Permit(token, instance, watchdog);
    }

    /** Forgets the lease of an instance that has exited or never started. */
    public synchronized void release(long token) {
        instances.remove(token);
    }
}
