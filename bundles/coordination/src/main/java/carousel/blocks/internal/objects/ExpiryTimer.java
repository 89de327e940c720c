package carousel.blocks.internal.objects;

import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaStatus;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Advances the clock of the {@link Expiries} while this member's node is the leader. Thread-safe; no method blocks.
 *
 * <p>Each member extrapolates the clock from the moment at which it applied the last advance of another member. That
 * moment is after the other member read its own time, so a change of the leader or a restart can only delay the clock.
 * The group ignores an advance that does not build on the latest one, so two leaders never count the same time twice.
 * No wall clock is involved.
 */
public final class ExpiryTimer {

    /** Limits the rate of the commands, and so is the precision of a time to live. */
    private static final long MIN_INTERVAL_MILLIS = 100;

    /** How often a member checks whether it has become the leader. */
    private static final long CHECK_INTERVAL_MILLIS = 1000;

    /** The clock is stored this often even if nothing expires, because a restart of all members loses the rest. */
    private static final long MAX_INTERVAL_MILLIS = 5000;

    private static final long NEVER = Long.MAX_VALUE;

    private final Supplier<Replica> replica;
    private final Environment environment;
    private final Callbacks callbacks;

    // All guarded by this.
    private Expiries expiries = Expiries.NONE;

    /** The extrapolated clock minus the local time. */
    private long offsetMillis;

    private long nextCheckMillis = NEVER;
    private boolean isSending;
    private boolean isClosed;

    public ExpiryTimer(Supplier<Replica> replica, Environment environment, Callbacks callbacks) {
        this.replica = replica;
        this.environment = environment;
        this.callbacks = callbacks;
    }

    /**
     * Receives each version that the state machine has published.
     *
     * @param isOwnAdvance whether this member's advance caused it. The extrapolation then continues, so that the
     *     latency of the commands does not add up
     */
    public synchronized void changed(Expiries next, boolean isOwnAdvance) {
        if (next.clockRevision() != expiries.clockRevision() && !isOwnAdvance) {
            // The local time is rounded down, which must not make the clock gain a millisecond.
            offsetMillis = next.clockMillis() - environment.monotonicMillis() - 1;
        }
        expiries = next;
        scheduleCheck();
    }

    /** Ends the checks. */
    public synchronized void close() {
        isClosed = true;
    }

    private long millisUntilAdvance() {
        if (expiries.hasBacklog()) {
            return 0;
        }
        long dueMillis = expiries.hasUnstarted()
                ? expiries.clockMillis()
                : Math.min(expiries.nextEndMillis(), expiries.clockMillis() + MAX_INTERVAL_MILLIS);
        return Math.max(dueMillis, expiries.clockMillis() + MIN_INTERVAL_MILLIS) - clockMillis();
    }

    private long clockMillis() {
        return environment.monotonicMillis() + offsetMillis;
    }

    private void scheduleCheck() {
        if (!expiries.isEmpty() && !isSending) {
            scheduleCheck(Math.min(CHECK_INTERVAL_MILLIS, Math.max(MIN_INTERVAL_MILLIS / 2, millisUntilAdvance())));
        }
    }

    private void scheduleCheck(long delayMillis) {
        long checkMillis = environment.monotonicMillis() + delayMillis;
        if (checkMillis < nextCheckMillis) {
            nextCheckMillis = checkMillis;
            Runnable check = callbacks.lostTasks().guard(() -> check(checkMillis));
            environment.schedule(delayMillis, callbacks.lostTasks().guard(() -> callbacks.runOwn(check)));
        }
    }

    private void check(long checkMillis) {
        Replica member = replica.get();
        ByteBuffer advance = nextAdvance(checkMillis, member.status());
        if (advance != null) {
            callbacks.whenDone(member.submit(advance), (result, failure) -> sent(failure == null));
        }
    }

    private synchronized @Nullable ByteBuffer nextAdvance(long checkMillis, ReplicaStatus status) {
        if (checkMillis != nextCheckMillis) {
            return null; // An earlier check has replaced this one.
        }
        nextCheckMillis = NEVER;
        if (expiries.isEmpty() || isSending || isClosed) {
            return null;
        }
        ReplicaMember self = status.self();
        if (self == null || self.address().nodeId() != status.leader()) {
            scheduleCheck(CHECK_INTERVAL_MILLIS);
            return null;
        }
        if (millisUntilAdvance() > 0) {
            scheduleCheck();
            return null;
        }
        isSending = true;
        return ObjectCommands.advanceClock(expiries.clockRevision(), clockMillis(), expiries.lastWriteRevision());
    }

    /** A failed advance needs no handling, because the next one covers its time. */
    private synchronized void sent(boolean isApplied) {
        isSending = false;
        scheduleCheck(isApplied && expiries.hasBacklog() ? 0 : MIN_INTERVAL_MILLIS);
    }
}
