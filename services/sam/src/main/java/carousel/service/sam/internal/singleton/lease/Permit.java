package carousel.service.sam.internal.singleton.lease;

import carousel.api.internal.os.HostWatchdog;
import org.jspecify.annotations.Nullable;

/**
 * The right to run one instance of a singleton. It lets the placement kill the instance without the supervisor's event
 * loop, which may be waiting for a disk. Thread-safe.
 */
public final class Permit {
    private final long token;
    private final InstanceLease lease;
    private final @Nullable HostWatchdog watchdog;
    private volatile HostWatchdog.@Nullable Hold hold;
    private @Nullable Runnable kill;
    private boolean isExpired;
    private volatile boolean isFrozen;

    Permit(long token, InstanceLease lease, @Nullable HostWatchdog watchdog) {
        this.watchdog = watchdog;
        this.token = token;
        this.lease = lease;
    }

    /** Returns the instance's fencing token. */
    public long token() {
        return token;
    }

    /** Returns the instance's lease. It has its own lock, because killing the instance can block. */
    public InstanceLease lease() {
        return lease;
    }

    /** Returns whether an administrator has frozen the singleton, so that its failures must be left alone. */
    public boolean isFrozen() {
        return isFrozen;
    }

    public void setFrozen(boolean next) {
        isFrozen = next;
    }

    /**
     * Makes the watchdog reset the host if this permit is still open when the other nodes may start the next instance.
     * Call it before the start. Returns false if no watchdog is armed.
     */
    public boolean holdWatchdog() {
        if (hold == null && watchdog != null) {
            hold = watchdog.hold(lease::isOverdue).orElse(null);
        }
        return hold != null;
    }

    /** Returns the time after the end of the lease in which the host is reset, or 0 if the watchdog is not held. */
    public long resetMillis() {
        HostWatchdog.Hold present = hold;
        return present == null ? 0 : present.resetMillis();
    }

    /** Returns whether the watchdog gets no more keepalives, and will reset the host unless the instance stops. */
    public boolean isResetPending() {
        HostWatchdog.Hold present = hold;
        return present != null && present.isResetPending();
    }

    /** Returns whether the instance must not start any more. */
    public synchronized boolean isExpired() {
        return isExpired || lease.hasEnded();
    }

    /** Sets the action that kills the instance. Runs it now if the permit expired while the process was starting. */
    public synchronized void onExpiry(Runnable action) {
        kill = action;
        if (isExpired) {
            action.run();
        }
    }

    /** Kills the instance, and forbids a start. */
    public synchronized void expire() {
        isExpired = true;
        if (kill != null) {
            kill.run();
        }
    }

    /** Ends the permit after its instance has released everything, so that a later expiry cannot kill the next one. */
    public void close() {
        synchronized (this) {
            lease.close();
            kill = null;
            isExpired = true;
        }
        HostWatchdog.Hold present = hold;
        if (present != null) {
            present.release(); // it can block, and the placement must not wait for that
        }
    }
}
