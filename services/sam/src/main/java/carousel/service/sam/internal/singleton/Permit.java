package carousel.service.sam.internal.singleton;

import org.jspecify.annotations.Nullable;

/**
 * The right to run one instance of a singleton. It lets the placement kill the instance without the supervisor's event
 * loop, which may be waiting for a disk. Thread-safe.
 */
public final class Permit {
    private final long token;
    private final InstanceLease lease;
    private @Nullable Runnable kill;
    private boolean isExpired;
    private volatile boolean isFrozen;

    Permit(long token, InstanceLease lease) {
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

    void setFrozen(boolean next) {
        isFrozen = next;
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

    /** Ends the permit after its instance has exited, so that a later expiry cannot kill the next instance. */
    public synchronized void close() {
        lease.close();
        kill = null;
        isExpired = true;
    }
}
