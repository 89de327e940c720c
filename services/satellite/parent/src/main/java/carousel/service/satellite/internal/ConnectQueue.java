package carousel.service.satellite.internal;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The satellites that wait for a connection attempt. Those whose attempts take long are last, so that silent hosts do
 * not delay the others. Satellites of one priority take turns. Use it on the event loop only.
 */
final class ConnectQueue {
    private enum Priority {
        /** It was connected, or its last attempt failed immediately, as while its process restarts. */
        QUICK,
        UNTRIED,
        SLOW
    }

    /** Retrying thousands of satellites every second would take a large part of a CPU, although every attempt fails. */
    static final int MAX_RETRIES_PER_POLL = 200;

    /** The failed attempts since each satellite was last connected. */
    private final Map<Integer, Integer> failures = new HashMap<>();

    private final Map<Integer, Priority> priorities = new HashMap<>();
    private final Map<Priority, Set<Integer>> waiting = new EnumMap<>(Priority.class);
    private final Set<Integer> backingOff = new LinkedHashSet<>();

    void add(int satellite) {
        waiting.computeIfAbsent(priorities.getOrDefault(satellite, Priority.UNTRIED), _ -> new LinkedHashSet<>())
                .add(satellite);
    }

    void remove(int satellite) {
        waiting.values().forEach(satellites -> satellites.remove(satellite));
    }

    /** Removes the satellites that are no longer configured. */
    void retain(Set<Integer> configured) {
        waiting.values().forEach(satellites -> satellites.retainAll(configured));
        priorities.keySet().retainAll(configured);
        failures.keySet().retainAll(configured);
    }

    boolean isEmpty() {
        return waiting.values().stream().allMatch(Set::isEmpty);
    }

    /** Removes and returns the next satellite, or returns null if none waits. */
    @Nullable
    Integer poll() {
        for (Set<Integer> satellites : waiting.values()) {
            if (!satellites.isEmpty()) {
                Integer next = satellites.iterator().next();
                satellites.remove(next);
                return next;
            }
        }
        return null;
    }

    /**
     * Counts a failed attempt, and returns the number of consecutive ones.
     *
     * @param wasQuick whether {@link #MAX_RETRIES_PER_POLL} such attempts would leave time for other satellites
     */
    int failed(int satellite, boolean wasQuick) {
        remove(satellite);
        priorities.put(satellite, wasQuick ? Priority.QUICK : Priority.SLOW);
        return failures.merge(satellite, 1, Integer::sum);
    }

    /** Forgets a satellite's failed attempts and its backoff. */
    void reset(int satellite) {
        remove(satellite);
        priorities.put(satellite, Priority.QUICK);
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
