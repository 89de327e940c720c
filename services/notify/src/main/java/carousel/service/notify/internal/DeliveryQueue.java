package carousel.service.notify.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadStartException;
import carousel.service.notify.internal.DeliveryException.Kind;
import carousel.service.notify.internal.NotificationBacklog.Entry;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers events to one receiver in order, on a thread of its own, so that a slow receiver delays no other.
 *
 * <p>Some failures, such as HTTP status 500, do not show whether the receiver is down or cannot handle this one event.
 * The outbox then offers later events as well. If those fail too, it keeps everything. If the receiver accepts one, the
 * earlier events get a last attempt and are dropped if that fails.
 */
final class DeliveryQueue implements AutoCloseable {
    private static final int MAX_LATER_EVENTS_PER_RETRY = 16;
    private static final int MAX_REASONS_PER_OUTAGE = 8;
    private static final long CLOSE_TIMEOUT_MILLIS = 2000;

    /**
     * The delays between attempts.
     *
     * @param exclusiveMillis how long only the oldest event is retried before later events are offered
     */
    record Timing(long minBackoffMillis, long maxBackoffMillis, long exclusiveMillis) {
        static final Timing DEFAULT = new Timing(250, 10_000, 3000);
    }

    private enum Result {
        ACCEPTED,
        DROPPED,
        FAILED,
        UNAVAILABLE
    }

    private final String name;
    private final NotificationReceiver receiver;
    private final LongSupplier sequence;
    private final Timing timing;
    private final Logger log;
    private final Thread thread;

    // Guarded by this.
    private final NotificationBacklog backlog = new NotificationBacklog();
    private final FeedbackGuard feedback = new FeedbackGuard();
    private final FloodGuard flood = new FloodGuard();
    private long overflowCount;
    private final Set<String> loggedFailures = new HashSet<>();
    private boolean isFeedbackLogged;
    private boolean hasDroppedSinceIdle;
    private boolean isClosed;

    /**
     * Starts the thread.
     *
     * @param name the receiver's name in the log
     * @param sequence returns the next sequence number
     */
    DeliveryQueue(String name, NotificationReceiver receiver, LongSupplier sequence, Timing timing, Logger log) {
        this.name = name;
        this.receiver = receiver;
        this.sequence = sequence;
        this.timing = timing;
        this.log = log;
        this.thread = DaemonThreads.startWhenPossible(DaemonThreads.create("carousel-notify-" + name, this::run));
    }

    /** Queues an event. Never waits for the receiver. */
    synchronized void add(ClusterEvent event, Instant time) {
        long nowNanos = System.nanoTime();
        boolean mayBeFeedback = false;
        if (receiver.mayQueryNode() && event instanceof ClusterEvent.Application application) {
            mayBeFeedback = feedback.observe(application, nowNanos);
            if (mayBeFeedback && feedback.belongsToReceiver(application.program())) {
                skipFeedback(application.program());
                return;
            }
            if (isFlooding(application.program(), nowNanos)) {
                return;
            }
        }
        Notification notification = new Notification(event, time, nowNanos, sequence.getAsLong());
        if (backlog.add(new Entry(notification, mayBeFeedback)) && overflowCount++ == 0) {
            log.warn(
                    "{} has a backlog of {} events, so the oldest are being dropped.",
                    name,
                    NotificationBacklog.MAX_EVENTS);
        }
        notifyAll();
    }

    private boolean isFlooding(String program, long nowNanos) {
        if (flood.isMuted(program, nowNanos)) {
            return true;
        }
        if (!flood.mutesAfter(program, nowNanos)) {
            return false;
        }
        backlog.removeIf(entry -> entry.notification.event() instanceof ClusterEvent.Application queued
                && queued.program().equals(program));
        log.warn(
                "The client {} connects to the node faster than {} accepts the resulting events, perhaps because the"
                        + " receiver runs that client. The client's events are dropped for {} s. Leave"
                        + " \"application\" out of the receiver's events if it does not need them.",
                program,
                name,
                FloodGuard.MUTE_SECONDS);
        return true;
    }

    private void skipFeedback(String program) {
        backlog.removeIf(entry -> entry.mayBeFeedback
                && entry.notification.event() instanceof ClusterEvent.Application queued
                && queued.program().equals(program));
        if (!isFeedbackLogged) {
            isFeedbackLogged = true;
            log.info(
                    "The receiver {} runs the client {} when it handles an event. To avoid a loop, the receiver is"
                            + " not notified when that client connects to the node.",
                    name,
                    program);
        }
    }

    private void run() {
        try (receiver) {
            long backoffMillis = timing.minBackoffMillis();
            while (true) {
                Entry oldest = awaitOldest();
                Result result = attempt(oldest);
                if (result == Result.FAILED && mayBeOvertaken(oldest)) {
                    result = offerLaterEvents();
                }
                if (result == Result.ACCEPTED || result == Result.DROPPED) {
                    backoffMillis = timing.minBackoffMillis();
                } else {
                    backOff(backoffMillis, result == Result.FAILED);
                    backoffMillis = Math.min(2 * backoffMillis, timing.maxBackoffMillis());
                }
            }
        } catch (InterruptedException e) {
            log.debug("The delivery of events to {} has stopped.", name);
        }
    }

    private synchronized Entry awaitOldest() throws InterruptedException {
        while (!isClosed) {
            Entry oldest = backlog.oldest();
            if (oldest == null) {
                hasDroppedSinceIdle = false;
                wait();
            } else if (!awaitFeedbackPause()) {
                return oldest;
            }
        }
        throw new InterruptedException(); // a library may have swallowed the interrupt
    }

    /** Waits while {@link FeedbackGuard} pauses deliveries. Returns true if it waited; the backlog may have changed. */
    private synchronized boolean awaitFeedbackPause() throws InterruptedException {
        long pauseNanos = feedback.remainingPauseNanos(System.nanoTime());
        NANOSECONDS.timedWait(this, pauseNanos);
        return pauseNanos > 0;
    }

    /**
     * Returns whether an event has been failing long enough that later events may be tried first. After any event has
     * been dropped, the time is counted from when this event was queued instead of from its first failure, so that the
     * waits for several undeliverable events do not add up.
     */
    private synchronized boolean mayBeOvertaken(Entry entry) {
        long sinceNanos = hasDroppedSinceIdle ? entry.notification.queuedNanos() : entry.firstFailureNanos;
        return System.nanoTime() - sinceNanos >= MILLISECONDS.toNanos(timing.exclusiveMillis());
    }

    /**
     * Tries to deliver the untried events that are queued after the failing one. If all have been tried before, retries
     * only one, to limit the load on a receiver that may be down.
     */
    private Result offerLaterEvents() throws InterruptedException {
        Result result = Result.FAILED;
        for (int count = 0; count < MAX_LATER_EVENTS_PER_RETRY && result == Result.FAILED; count++) {
            Entry later = awaitLeastTried();
            if (later == null || (count > 0 && later.failures > 0)) {
                break;
            }
            result = attempt(later);
        }
        return result;
    }

    private synchronized @Nullable Entry awaitLeastTried() throws InterruptedException {
        while (awaitFeedbackPause()) {
            // A new event wakes this thread early, so wait again until the pause is over.
        }
        return isClosed ? null : backlog.leastTried();
    }

    private Result attempt(Entry entry) throws InterruptedException {
        long startNanos = System.nanoTime();
        synchronized (this) {
            feedback.deliveryStarted();
        }
        try {
            receiver.send(entry.notification);
            return accepted(entry);
        } catch (DeliveryException e) {
            return failed(entry, e, startNanos);
        } catch (RuntimeException e) {
            // The message of a library's exception may quote a secret.
            return failed(entry, new DeliveryException(Kind.FAILED, e.getClass().getName()), startNanos);
        } catch (OutOfMemoryError e) {
            if (!ThreadStartException.matches(e)) {
                throw e;
            }
            // A receiver's library starts its threads for the first event.
            return failed(entry, new DeliveryException(Kind.UNAVAILABLE, "the node is at its task limit"), startNanos);
        }
    }

    private synchronized Result accepted(Entry entry) {
        feedback.deliveryEnded(System.nanoTime(), true);
        flood.accepted(entry.notification.event(), System.nanoTime());
        backlog.accepted(entry);
        notifyAll(); // for awaitDelivery
        if (!loggedFailures.isEmpty()) {
            loggedFailures.clear();
            log.info("{} is accepting events again.", name);
        }
        if (overflowCount > 0) {
            log.warn("Dropped {} events for {} because its backlog was full.", overflowCount, name);
            overflowCount = 0;
        }
        return Result.ACCEPTED;
    }

    private synchronized Result failed(Entry entry, DeliveryException failure, long startNanos) {
        notifyAll(); // for awaitDelivery
        Kind kind = failure.kind();
        feedback.deliveryEnded(System.nanoTime(), kind == Kind.REJECTED || kind == Kind.FAILED);
        if (kind == Kind.REJECTED || (kind != Kind.UNAVAILABLE && entry.isOvertaken)) {
            backlog.remove(entry);
            hasDroppedSinceIdle = true;
            log.warn(
                    "Dropped event {} ({}) for {}: {}.",
                    entry.notification.sequence(),
                    entry.notification.event().line(),
                    name,
                    failure.getMessage());
            return Result.DROPPED;
        }
        if (!isClosed
                && loggedFailures.size() < MAX_REASONS_PER_OUTAGE
                && loggedFailures.add(String.valueOf(failure.getMessage()))) {
            log.warn("Cannot deliver events to {}: {}. They stay queued and are retried.", name, failure.getMessage());
        }
        if (kind == Kind.UNAVAILABLE) {
            backlog.forgetOvertaking();
            return Result.UNAVAILABLE;
        }
        if (entry.failures++ == 0) {
            entry.firstFailureNanos = startNanos;
        }
        return Result.FAILED;
    }

    /** Waits before the next attempt. With {@code endsForNewEvent}, an untried event shortens the wait. */
    private synchronized void backOff(long millis, boolean endsForNewEvent) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!isClosed) {
            long delayMillis = endsForNewEvent && hasUntriedEventToOffer() ? timing.minBackoffMillis() : millis;
            long leftNanos = startNanos + MILLISECONDS.toNanos(delayMillis) - System.nanoTime();
            if (leftNanos <= 0) {
                return;
            }
            NANOSECONDS.timedWait(this, leftNanos);
        }
    }

    private boolean hasUntriedEventToOffer() {
        Entry oldest = backlog.oldest();
        Entry later = backlog.leastTried();
        return oldest != null && later != null && later.failures == 0 && mayBeOvertaken(oldest);
    }

    /** Queues the events that the receiver's previous queue has not delivered. Call it before {@link #add}. */
    synchronized void takeOver(List<Notification> undelivered) {
        undelivered.forEach(notification -> backlog.add(new Entry(notification, false)));
        notifyAll();
    }

    /**
     * Waits until the backlog is empty, or until the deadline of {@link System#nanoTime}. Does not wait for a receiver
     * that is failing, because an outage would then delay every stop.
     */
    synchronized void awaitDelivery(long deadlineNanos) {
        try {
            while (backlog.size() > 0 && loggedFailures.isEmpty()) {
                long leftNanos = deadlineNanos - System.nanoTime();
                if (leftNanos <= 0) {
                    return;
                }
                NANOSECONDS.timedWait(this, leftNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops like {@link #close}, but returns the backlog. It includes an event whose delivery was interrupted. */
    List<Notification> handOver() {
        stop();
        synchronized (this) {
            if (overflowCount > 0) {
                log.warn("Dropped {} events for {} because its backlog was full.", overflowCount, name);
            }
            return backlog.notifications();
        }
    }

    /** Drops the backlog, and waits up to two seconds for the thread to close the receiver. */
    @Override
    public void close() {
        synchronized (this) {
            if (backlog.size() + overflowCount > 0) {
                log.warn(
                        "Dropped {} events for {} because notifications are stopping.",
                        backlog.size() + overflowCount,
                        name);
            }
        }
        stop();
    }

    private void stop() {
        synchronized (this) {
            isClosed = true;
        }
        thread.interrupt();
        try {
            thread.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
