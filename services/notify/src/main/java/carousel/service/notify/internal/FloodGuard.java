package carousel.service.notify.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Breaks feedback loops that {@link FeedbackGuard} cannot detect, such as a receiver that queries the node some time
 * after an event. Each connection causes two events, so the backlog of such a receiver grows although it accepts
 * events. The guard then drops the program's events for long enough that the feedback stops.
 *
 * <p>Not thread-safe. Times are values of {@link System#nanoTime}.
 */
final class FloodGuard {
    static final int MAX_QUEUED_EVENTS = 100;
    static final long MUTE_SECONDS = 30;

    /** A receiver that accepts nothing for this long is down or hung, so its backlog does not indicate feedback. */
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

    /** Counts a client program's event. Returns true if it has too many queued, so that its events are now dropped. */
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
