package carousel.service.notify.internal;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The events that a receiver has not accepted yet, oldest first. Not thread-safe. */
final class Backlog {
    static final int MAX_EVENTS = 10_000;

    /** Limits the loss if a receiver that is down accepts a single event by chance. */
    static final int MAX_OVERTAKEN = 16;

    /** A queued event and the results of its attempts. */
    static final class Entry {
        final Notification notification;

        /** Whether the event is about a connection that was opened during a delivery. */
        final boolean mayBeFeedback;

        /** The attempts that failed while the receiver was reachable. */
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

    int size() {
        return entries.size();
    }

    @Nullable
    Entry oldest() {
        return entries.peekFirst();
    }

    /** Returns the entry after the oldest that has failed least often, the earliest among equals. */
    @Nullable
    Entry leastTried() {
        return entries.stream()
                .skip(1)
                .min(Comparator.comparingInt(entry -> entry.failures))
                .orElse(null);
    }

    /** Removes an entry that was delivered, and marks the failed entries before it as overtaken. */
    void accepted(Entry accepted) {
        entries.stream()
                .takeWhile(entry -> entry.notification.sequence() < accepted.notification.sequence())
                .filter(entry -> entry.failures > 0)
                .limit(MAX_OVERTAKEN)
                .forEach(entry -> entry.isOvertaken = true);
        entries.remove(accepted);
    }

    /** Clears the marks, because an outage explains the earlier failures as well. */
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
