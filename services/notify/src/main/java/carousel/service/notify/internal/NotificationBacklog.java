package carousel.service.notify.internal;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The events that a receiver has not accepted yet, oldest first. Not thread-safe. */
final class NotificationBacklog {
    static final int MAX_EVENTS = 10_000;

    /**
     * When the receiver accepts an event, at most this many earlier events that failed are marked to be dropped at
     * their next failure. This limits the loss of events if a broken receiver accepts one by chance.
     */
    static final int MAX_OVERTAKEN = 16;

    /** A queued event and the results of its attempts. */
    static final class Entry {
        final Notification notification;

        /** Whether the event reports a client connection that the receiver itself may have opened. */
        final boolean mayBeFeedback;

        /** The number of delivery attempts that failed although the receiver was reachable. */
        int failures;

        long firstFailureNanos;

        /** Whether the receiver accepted a later event after this one failed. */
        boolean isOvertaken;

        Entry(Notification notification, boolean mayBeFeedback) {
            this.notification = notification;
            this.mayBeFeedback = mayBeFeedback;
        }
    }

    private final Deque<Entry> entries = new ArrayDeque<>();

    /** Appends an entry, and returns whether the oldest one was dropped to make room. */
    boolean add(Entry entry) {
        boolean isFull = entries.size() == MAX_EVENTS;
        if (isFull) {
            entries.removeFirst();
        }
        entries.addLast(entry);
        return isFull;
    }

    List<Notification> notifications() {
        return entries.stream().map(entry -> entry.notification).toList();
    }

    int size() {
        return entries.size();
    }

    @Nullable
    Entry oldest() {
        return entries.peekFirst();
    }

    /** Returns the entry with the fewest failed attempts, excluding the oldest entry. The earlier one wins a tie. */
    @Nullable
    Entry leastTried() {
        return entries.stream()
                .skip(1)
                .min(Comparator.comparingInt(entry -> entry.failures))
                .orElse(null);
    }

    /**
     * Removes an event that the receiver has accepted. Earlier events whose delivery failed are marked, so that they
     * are dropped if they fail again.
     */
    void accepted(Entry accepted) {
        entries.stream()
                .takeWhile(entry -> entry.notification.sequence() < accepted.notification.sequence())
                .filter(entry -> entry.failures > 0)
                .limit(MAX_OVERTAKEN)
                .forEach(entry -> entry.isOvertaken = true);
        entries.remove(accepted);
    }

    /**
     * Removes the marks that would drop events at their next failure. Called when the receiver is down, because the
     * outage, not the events, may have caused the earlier failures.
     */
    void forgetOvertaking() {
        entries.forEach(entry -> entry.isOvertaken = false);
    }

    void remove(Entry entry) {
        entries.remove(entry);
    }

    void removeIf(Predicate<Entry> filter) {
        entries.removeIf(filter);
    }
}
