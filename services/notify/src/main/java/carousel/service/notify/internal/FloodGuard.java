package carousel.service.notify.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Breaks feedback loops that {@link FeedbackGuard} cannot detect. For example, a receiver of notifications may run a
 * client program some time after each event. The program connects to the node and disconnects, which causes two more
 * events, so the receiver's backlog keeps growing. This guard then drops the events about that program until the loop
 * has died down.
 *
 * <p>Not thread-safe. Times are values of {@link System#nanoTime}.
 */
final class FloodGuard {
    static final int MAX_QUEUED_EVENTS = 100;
    static final long MUTE_SECONDS = 30;

    /**
     * A receiver that accepts no event for this long is down or hung. Its backlog is then not taken as a sign of a
     * feedback loop.
     */
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** For each client program, how many of its events were queued for a working receiver and not yet accepted. */
    private final Map<String, Integer> queued = new HashMap<>();

    private final Map<String, Long> mutedSinceNanos = new HashMap<>();
    private boolean hasAccepted;
    private long acceptedNanos;

    boolean isMuted(String program, long nowNanos) {
        mutedSinceNanos.values().removeIf(since -> nowNanos - since >= TimeUnit.SECONDS.toNanos(MUTE_SECONDS));
        return mutedSinceNanos.containsKey(program);
    }

    /**
     * Counts an event about a client program. Returns true if too many events about that program are queued, in which
     * case further ones are dropped for {@link #MUTE_SECONDS}.
     */
    boolean mutesAfter(String program, long nowNanos) {
        if (!hasAccepted || nowNanos - acceptedNanos > ACTIVE_NANOS) {
            queued.clear();
            return false;
        }
        if (queued.merge(program, 1, Integer::sum) <= MAX_QUEUED_EVENTS) {
            return false;
        }
        queued.remove(program);
        mutedSinceNanos.put(program, nowNanos);
        return true;
    }

    void accepted(ClusterEvent event, long nowNanos) {
        hasAccepted = true;
        acceptedNanos = nowNanos;
        if (event instanceof ClusterEvent.Application application) {
            queued.computeIfPresent(application.program(), (program, count) -> count > 1 ? count - 1 : null);
        }
    }
}
