package carousel.service.satellite.internal;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The satellites that wait for a connection attempt. Those with the fewest failed attempts are first, so that
 * unreachable satellites do not delay the others. Use it on the event loop only.
 */
final class ConnectQueue {
    /** Retrying thousands of satellites every second would take a large part of a CPU, although every attempt fails. */
    static final int MAX_RETRIES_PER_POLL = 200;

    /** The failed attempts since each satellite was last connected. It changes only for satellites that do not wait. */
    private final Map<Integer, Integer> failures = new HashMap<>();

    private final NavigableSet<Integer> waiting = new TreeSet<>(
            Comparator.<Integer>comparingInt(id -> failures.getOrDefault(id, 0)).thenComparingInt(id -> id));
    private final Set<Integer> backingOff = new LinkedHashSet<>();

    void add(int satellite) {
        waiting.add(satellite);
    }

    void remove(int satellite) {
        waiting.remove(satellite);
    }

    /** Removes the satellites that are no longer configured. */
    void retain(Set<Integer> configured) {
        waiting.retainAll(configured);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Removes and returns the next satellite, or returns null if none waits. */
    @Nullable
    Integer poll() {
        return waiting.pollFirst();
    }

    /** Counts a failed attempt, and returns the number of consecutive ones. */
    int failed(int satellite) {
        waiting.remove(satellite);
        return failures.merge(satellite, 1, Integer::sum);
    }

    /** Forgets a satellite's failed attempts and its backoff. */
    void reset(int satellite) {
        waiting.remove(satellite);
        failures.remove(satellite);
        backingOff.remove(satellite);
    }

    /** Marks a satellite that must not be retried before {@link #endBackoffs}. */
    void backOff(int satellite) {
        backingOff.add(satellite);
    }

    boolean isBackingOff(int satellite) {
        return backingOff.contains(satellite);
    }

    /** Returns the satellites that may be retried now, which are those that have waited longest. */
    List<Integer> endBackoffs() {
        List<Integer> ended = backingOff.stream().limit(MAX_RETRIES_PER_POLL).toList();
        ended.forEach(backingOff::remove);
        return ended;
    }
}
