package carousel.itest.simulator;

import carousel.itest.simulator.check.Violation;

/** The real time of a simulation, and its events. Events of the same moment run in the order of their creation. */
final class VirtualTime {
    private static final int MAX_EVENTS_AT_ONCE = 1_000_000;
    private static final long SOON_NANOS = 10_000_000;

    /** Most events are packets, which pass through this short queue, and not through that of all timers and steps. */
    private final EventQueue soon = new EventQueue();

    private final EventQueue later = new EventQueue();
    private long nowNanos;
    private long made;
    private long run;
    private int inThisMoment;

    /** The node whose event loop is running a task, or 0. */
    int activeNode;

    long nowNanos() {
        return nowNanos;
    }

    /** Returns the number of events that have run. */
    long events() {
        return run;
    }

    void at(long nanos, Runnable task) {
        long time = Math.max(nanos, nowNanos);
        (time - nowNanos < SOON_NANOS ? soon : later).add(time, made++, task);
    }

    /** Runs the next event if it is due by this time. Returns false if there is no such event. */
    boolean step(long untilNanos) {
        EventQueue queue = soon.precedes(later) ? soon : later;
        if (queue.isEmpty() || queue.firstNanos() > untilNanos) {
            nowNanos = Math.max(nowNanos, untilNanos);
            return false;
        }
        inThisMoment = queue.firstNanos() == nowNanos ? inThisMoment + 1 : 0;
        if (inThisMoment > MAX_EVENTS_AT_ONCE) {
            throw new Violation("E-23: an endless chain of events stopped the clock at " + nowNanos + " ns");
        }
        nowNanos = queue.firstNanos();
        run++;
        queue.takeFirst().run();
        return true;
    }
}
