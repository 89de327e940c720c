package carousel.common.group;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A membership in a process group that joins again, {@link #RETRY_NANOS} after a session has ended or a join has failed.
 *
 * <p>The listener receives only the events of the current session. In {@link GroupListener#sessionEnded} it must forget
 * the group's members, because it has missed events. The next session begins with its own join, as the first one did.
 * An {@link InternalGroupListener} joins as a participant.
 *
 * <p>Thread-safe if the {@link Scheduler} is. No lock is held during a callback, so a callback that has begun on another
 * thread may still run after {@link #close} has returned.
 */
public final class RejoiningSession implements AutoCloseable {
    public static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Runs a task later. A new task may replace one that has not run yet. */
    public interface Scheduler {
        void schedule(Runnable task, long delayNanos);

        /** Returns a scheduler for a session that is used only on this loop, and whose listener runs there. */
        static Scheduler on(EventLoop loop) {
            return new LoopScheduler(loop);
        }
    }

    private final GroupListener listener;
    private final Scheduler scheduler;
    private final Logger log;

    // Guarded by this. The lock is held during a join, so a callback on another thread always finds its session.
    /** The latest attempt, whose session may have ended. Null before {@link #join} and after {@link #close}. */
    private @Nullable Attempt attempt;

    private @Nullable CpgSession session;

    /** @param log receives failed joins at debug level */
    public RejoiningSession(GroupListener listener, Scheduler scheduler, Logger log) {
        this.listener = listener;
        this.scheduler = scheduler;
        this.log = log;
    }

    /**
     * Joins the group. A {@link CorosyncException} is not thrown but leads to another attempt.
     *
     * @param joiner calls {@code Cpg.join} with the listener that it is given
     * @throws IllegalStateException if {@link #close} has not been called since the last join
     */
    public synchronized void join(Function<GroupListener, CpgSession> joiner) {
        if (attempt != null) {
            throw new IllegalStateException("The group has already been joined.");
        }
        start(joiner);
    }

    private void start(Function<GroupListener, CpgSession> joiner) {
        Attempt next = listener instanceof InternalGroupListener participant
                ? new ParticipantAttempt(joiner, participant)
                : new Attempt(joiner);
        attempt = next;
        try {
            session = joiner.apply(next);
        } catch (CorosyncException e) {
            log.debug("Cannot join a process group and will try again: {}", e.toString());
            next.hasEnded = true;
            retryAfter(next);
        }
    }

    private synchronized void retryAfter(Attempt ended) {
        if (ended.equals(attempt)) {
            scheduler.schedule(() -> retry(ended), RETRY_NANOS);
        }
    }

    private synchronized void retry(Attempt ended) {
        if (ended.equals(attempt)) {
            start(ended.joiner);
        }
    }

    /** Returns the current session, or null if there is none. */
    public synchronized @Nullable CpgSession current() {
        return session;
    }

    /** Calls {@link CpgSession#multicast} on the current session. Fails with TRY_AGAIN if there is none. */
    public CompletableFuture<Void> multicast(ByteBuffer message) {
        CpgSession current = current();
        return current == null
                ? CompletableFuture.failedFuture(new CorosyncException(
                        CorosyncStatus.TRY_AGAIN, "This node is not in the process group at the moment."))
                : current.multicast(message);
    }

    /** Leaves the group and stops retrying, without notifying the listener. {@link #join} may be called again. */
    @Override
    public void close() {
        CpgSession closed;
        synchronized (this) {
            closed = session;
            session = null;
            attempt = null;
        }
        if (closed != null) {
            closed.close();
        }
    }

    /** Forwards the events of one session until that session ends or is closed. */
    private class Attempt implements GroupListener {
        private final Function<GroupListener, CpgSession> joiner;
        private boolean hasEnded;

        Attempt(Function<GroupListener, CpgSession> joiner) {
            this.joiner = joiner;
        }

        final boolean isCurrent() {
            synchronized (RejoiningSession.this) {
                return equals(attempt) && !hasEnded;
            }
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            if (isCurrent()) {
                listener.delivered(sender, message);
            }
        }

        @Override
        public void membershipChanged(GroupChange change) {
            if (isCurrent()) {
                listener.membershipChanged(change);
            }
        }

        @Override
        public void ringChanged(RingId ring, List<Integer> members) {
            if (isCurrent()) {
                listener.ringChanged(ring, members);
            }
        }

        @Override
        public void sendQueueAvailable() {
            if (isCurrent()) {
                listener.sendQueueAvailable();
            }
        }

        @Override
        public void sessionEnded(String reason) {
            CpgSession ended;
            synchronized (RejoiningSession.this) {
                if (!isCurrent()) {
                    return;
                }
                hasEnded = true;
                ended = session;
                session = null;
            }
            // The retry is scheduled last, so that the next session's callbacks cannot overlap with this one.
            try {
                listener.sessionEnded(reason);
            } finally {
                if (ended != null) {
                    ended.close();
                }
                retryAfter(this);
            }
        }
    }

    /** The cpg service recognises a participant by the type of its listener. */
    private final class ParticipantAttempt extends Attempt implements InternalGroupListener {
        private final InternalGroupListener participant;

        ParticipantAttempt(Function<GroupListener, CpgSession> joiner, InternalGroupListener participant) {
            super(joiner);
            this.participant = participant;
        }

        @Override
        public void groupChanged(InternalGroupChange change) {
            if (isCurrent()) {
                participant.groupChanged(change);
            }
        }
    }

    private static final class LoopScheduler implements Scheduler {
        private final LoopTimer timer;
        private Runnable pending = () -> {};

        LoopScheduler(EventLoop loop) {
            timer = loop.newTimer(() -> pending.run());
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            pending = task;
            timer.start(delayNanos);
        }
    }
}
