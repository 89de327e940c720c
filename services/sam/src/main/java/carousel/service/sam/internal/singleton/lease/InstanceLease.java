package carousel.service.sam.internal.singleton.lease;

import carousel.api.totem.FailoverTimes;
import carousel.api.totem.Lease;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The lease of one instance of a singleton. It follows the node's {@link Lease} until it ends once, and passes each
 * change to the instance's guard. Thread-safe. No method blocks, because the node's event loop calls {@link #update}.
 *
 * <p>In a ring without a lease, each update sets a deadline that is the ring's eviction time and a margin away. The
 * other nodes wait for the overlap, which is at least the eviction time, and their {@link TakeoverDelay} allows for
 * the margin. The guard of a frozen node has therefore killed the instance before any takeover.
 */
public final class InstanceLease {
    /**
     * The time from the end of the lease until the instance's processes are killed. It is a constant, because a node
     * cannot know the {@code stop_timeout} in the file of an unreachable node.
     */
    public static final long STOP_MILLIS = 2000;

    /** How often the deadline is renewed in a ring without a lease. */
    public static final long RENEWAL_MILLIS = 500;

    /** Exceeds the time between two renewals, so that a pause which the ring survives stops no instance. */
    private static final long MARGIN_MILLIS = 700;

    /** Stops the instance when its lease ends, even if the JVM is frozen. */
    @FunctionalInterface
    public interface Holder {
        /**
         * Sets the end of the lease, without blocking. Returns false if that is impossible.
         *
         * @param endNanos the end on the clock of the node's event loop; empty while the ring's times are unknown
         */
        boolean setEnd(OptionalLong endNanos);
    }

    private final LongSupplier clockNanos;
    private final LongSupplier suspendedNanos;
    private Lease lease;
    private OptionalLong endNanos;
    private @Nullable Holder holder;
    private boolean isRenewable = true;

    InstanceLease(Lease initial, LongSupplier clockNanos, LongSupplier suspendedNanos) {
        this.clockNanos = clockNanos;
        this.suspendedNanos = suspendedNanos;
        lease = initial;
        endNanos = endUnder(initial, clockNanos.getAsLong());
    }

    private static OptionalLong endUnder(Lease lease, long nowNanos) {
        if (lease.isRequired()) {
            return OptionalLong.of(lease.endNanos());
        }
        long evictionMillis = lease.times().overlapMillis() - lease.times().deviceWaitMillis();
        return evictionMillis <= 0
                ? OptionalLong.empty()
                : OptionalLong.of(nowNanos + TimeUnit.MILLISECONDS.toNanos(evictionMillis + MARGIN_MILLIS));
    }

    /** Returns whether other nodes may have been quorate without this node between two of its leases. */
    public static boolean hasGap(Lease earlier, Lease later) {
        return earlier.isRequired()
                && (later.isRequired()
                        ? later.firstRingSequence() != earlier.firstRingSequence()
                        : later.times().equals(FailoverTimes.UNKNOWN));
    }

    /** Passes the current end and all later ones to a holder. The lease ends if the holder cannot take one. */
    public synchronized void passTo(Holder next) {
        endAfterSuspend();
        holder = next;
        // A new guard counts only the suspends from now on, and the node may not have reported an earlier one yet.
        OptionalLong shortened =
                OptionalLong.of(lease.afterSuspend(suspendedNanos.getAsLong()).endNanos());
        setEnd(lease.isRequired() && !hasRunOut() && isShorter(shortened) ? shortened : endNanos);
    }

    public synchronized boolean hasEnded() {
        endAfterSuspend();
        return hasRunOut();
    }

    private boolean hasRunOut() {
        return endNanos.isPresent() && clockNanos.getAsLong() - endNanos.getAsLong() >= 0;
    }

    /** Ends the lease if it has run out while the host was suspended (protocol rule O-12). The call also wakes the guard. */
    private void endAfterSuspend() {
        long nowNanos = clockNanos.getAsLong();
        if (lease.afterSuspend(suspendedNanos.getAsLong()).hasEnded(nowNanos) && !hasRunOut()) {
            setEnd(OptionalLong.of(nowNanos));
        }
    }

    /**
     * Returns whether the other nodes may have begun their takeover delay. Without a lease, a node that runs knows that
     * only from the loss of quorum, which ends the renewals.
     */
    public synchronized boolean isOverdue() {
        return hasEnded() || !isRenewable;
    }

    /** Lets later changes only shorten the lease. */
    public synchronized void stopRenewing() {
        isRenewable = false;
    }

    /** Stops calling the holder, after the instance has exited. */
    synchronized void close() {
        holder = null;
    }

    synchronized void update(Lease next) {
        if (hasEnded()) {
            return;
        }
        long nowNanos = clockNanos.getAsLong();
        OptionalLong wanted;
        if (next.hasEnded(nowNanos) || hasGap(lease, next)) {
            wanted = OptionalLong.of(nowNanos); // the other nodes learn of this later, so the stop time starts now
        } else {
            wanted = endUnder(next, nowNanos);
        }
        lease = next;
        if (isRenewable ? !wanted.equals(endNanos) : isShorter(wanted)) {
            setEnd(wanted);
        }
    }

    private boolean isShorter(OptionalLong wanted) {
        return wanted.isPresent() && (endNanos.isEmpty() || wanted.getAsLong() - endNanos.getAsLong() < 0);
    }

    private void setEnd(OptionalLong next) {
        endNanos = holder == null || holder.setEnd(next) ? next : OptionalLong.of(clockNanos.getAsLong());
    }
}
