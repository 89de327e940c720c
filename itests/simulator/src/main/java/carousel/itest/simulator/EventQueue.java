package carousel.itest.simulator;

import carousel.itest.simulator.check.Violation;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Events by time and order of creation. It is a heap in arrays of numbers, as it is the busiest part of the simulator. */
final class EventQueue {
    private static final int MAX_EVENTS = 4_000_000;

    private long[] times = new long[256];
    private long[] orders = new long[256];
    private @Nullable Runnable[] tasks = new @Nullable Runnable[256];
    private int size;

    /** Adds an event whose order is higher than that of all earlier ones. */
    void add(long time, long order, Runnable task) {
        if (size == times.length) {
            if (size >= MAX_EVENTS) {
                throw new Violation("E-23: the event queue overflowed with " + size + " events at " + times[0] + " ns");
            }
            times = Arrays.copyOf(times, 2 * size);
            orders = Arrays.copyOf(orders, 2 * size);
            tasks = Arrays.copyOf(tasks, 2 * size);
        }
        int hole = size++;
        while (hole > 0) {
            int parent = (hole - 1) >>> 1;
            if (times[parent] <= time) { // events of the same time run in the order of their creation
                break;
            }
            move(parent, hole);
            hole = parent;
        }
        set(hole, time, order, task);
    }

    boolean isEmpty() {
        return size == 0;
    }

    long firstNanos() {
        return times[0];
    }

    /** Returns whether this queue has an event that is due before all events of the other. */
    boolean precedes(EventQueue other) {
        return size > 0 && (other.size == 0 || other.isBefore(times[0], orders[0], 0));
    }

    Runnable takeFirst() {
        Runnable first = Objects.requireNonNull(tasks[0]);
        removeFirst();
        return first;
    }

    private void removeFirst() {
        size--;
        long time = times[size];
        long order = orders[size];
        Runnable task = Objects.requireNonNull(tasks[size]);
        tasks[size] = null;
        int hole = 0;
        for (int child = 1; child < size; child = 2 * hole + 1) {
            if (child + 1 < size && isBefore(times[child + 1], orders[child + 1], child)) {
                child++;
            }
            if (isBefore(time, order, child)) {
                break;
            }
            move(child, hole);
            hole = child;
        }
        if (size > 0) {
            set(hole, time, order, task);
        }
    }

    private boolean isBefore(long time, long order, int other) {
        return time != times[other] ? time < times[other] : order < orders[other];
    }

    private void move(int from, int to) {
        times[to] = times[from];
        orders[to] = orders[from];
        tasks[to] = tasks[from];
    }

    private void set(int at, long time, long order, Runnable task) {
        times[at] = time;
        orders[at] = order;
        tasks[at] = task;
    }
}
