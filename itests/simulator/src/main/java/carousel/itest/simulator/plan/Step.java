package carousel.itest.simulator.plan;

/**
 * Schedules an action at a random time between two bounds.
 *
 * @param fromMillis the earliest time
 * @param toMillis the latest time
 * @param everyMinMillis the shortest interval at which the action repeats until {@code toMillis}, or 0 to run it once
 * @param everyMaxMillis the longest interval
 */
public record Step(long fromMillis, long toMillis, long everyMinMillis, long everyMaxMillis, Action action) {
    /** Returns a step that runs once, at a fixed time. */
    public static Step at(long millis, Action action) {
        return new Step(millis, millis, 0, 0, action);
    }

    boolean repeats() {
        return everyMaxMillis > 0;
    }
}
