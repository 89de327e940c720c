package carousel.service.satellite.internal.send;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Divides a parent's work for its satellites into turns of a limited size. The event loop reads its sockets between two
 * turns, so the token never waits for work on all connections. Use it on the event loop only.
 */
public final class Pacer {
    /** A step of limited cost, usually the system calls for one connection. */
    public interface Task {
        /** Runs the step, which may write at most this many TLS records. */
        void run(int maxRecords);
    }

    static final int MAX_TASKS_PER_TURN = 48;

    /** The tasks of a turn share this number of TLS records, which hold 4 MiB. */
    public static final int MAX_RECORDS_PER_TURN = 256;

    /**
     * A turn delays the next one by this time for each task except the first. Without the delay, sending a trickle of
     * messages to many satellites would use a whole CPU.
     */
    private static final long TASK_NANOS = 85_000;

    private final EventLoop loop;
    private final Queue<Task> tasks = new ArrayDeque<>();

    /** Runs from one turn until the next. Only a timer yields: the loop runs all submitted tasks before it reads. */
    private final LoopTimer delay;

    private boolean isTurnScheduled;

    public Pacer(EventLoop loop) {
        this.loop = loop;
        delay = loop.newTimer(this::turn);
    }

    /** Runs a task after all earlier ones, at the earliest when the current work of the event loop is done. */
    public void add(Task task) {
        tasks.add(task);
        if (!isTurnScheduled && !delay.isRunning()) {
            isTurnScheduled = true;
            loop.execute(this::turn);
        }
    }

    /** Runs all remaining tasks now, because the bundle is stopping and cannot load classes afterwards. */
    public void finish() {
        while (!tasks.isEmpty()) {
            tasks.remove().run(1);
        }
        delay.cancel();
    }

    private void turn() {
        isTurnScheduled = false;
        int count = Math.min(MAX_TASKS_PER_TURN, tasks.size());
        if (count > 0) {
            delay.start((count - 1) * TASK_NANOS);
            for (int i = 0; i < count; i++) {
                tasks.remove().run(MAX_RECORDS_PER_TURN / count);
            }
        }
    }
}
