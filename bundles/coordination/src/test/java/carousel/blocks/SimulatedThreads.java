package carousel.blocks;

import carousel.blocks.internal.replication.Environment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;

/** Simulates the threads and timers of several processes on one thread. Its caller decides which task runs next. */
public final class SimulatedThreads {
    /** A timer this short only batches work. It runs like a thread that is slow, without any time passing. */
    private static final long BATCHING_DELAY_MILLIS = 10;

    private record Timer(long dueMillis, long number, SimulatedProcess process, Runnable task) {}

    private record SerialExecutor(String name, Deque<Runnable> tasks) {}

    private final Random random;
    private final List<SimulatedProcess> processes = new ArrayList<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueMillis).thenComparingLong(Timer::number));
    private long clockMillis = 1_800_000_000_000L;
    private long lastTimer;

    public SimulatedThreads(Random random) {
        this.random = random;
    }

    public long clockMillis() {
        return clockMillis;
    }

    /** Returns the environment of a new process. */
    public SimulatedProcess newProcess(long heapBytes) {
        SimulatedProcess process = new SimulatedProcess(heapBytes);
        processes.add(process);
        return process;
    }

    /** Adds one action for each thread that has a task and is not blocked. */
    public void addRunnable(List<Runnable> actions) {
        for (SimulatedProcess process : processes) {
            for (SerialExecutor executor : process.executors) {
                if (!executor.tasks().isEmpty() && !process.isBlocked(executor)) {
                    actions.add(() -> executor.tasks().remove().run());
                }
            }
        }
    }

    /** Moves the clock to the next timer and runs it. Returns false if it has reached the end instead. */
    public boolean runNextTimer(long endMillis) {
        Timer next = timers.peek();
        if (next == null || next.dueMillis() > endMillis) {
            clockMillis = Math.max(clockMillis, endMillis);
            return false;
        }
        clockMillis = timers.remove().dueMillis();
        next.task().run();
        return true;
    }

    /** Returns whether any process has a timer running. */
    public boolean hasTimers() {
        return !timers.isEmpty();
    }

    /** The threads and timers of one process. */
    public final class SimulatedProcess implements Environment {
        private final long heapBytes;
        private final List<SerialExecutor> executors = new ArrayList<>();
        private final Set<String> blocked = new HashSet<>();
        private final Executor shortTimers = newSerialExecutor("timer");

        private SimulatedProcess(long heapBytes) {
            this.heapBytes = heapBytes;
        }

        /** Stops the threads whose names begin with a prefix, such as "machine" or "disk". */
        public void block(String prefix) {
            blocked.add(prefix);
        }

        public void unblockAll() {
            blocked.clear();
        }

        private boolean isBlocked(SerialExecutor executor) {
            return !blocked.isEmpty() && blocked.stream().anyMatch(executor.name()::startsWith);
        }

        /** Discards all tasks and timers, now and in the future. */
        public void kill() {
            processes.remove(this);
            timers.removeIf(timer -> timer.process().equals(this));
        }

        @Override
        public Executor newSerialExecutor(String name) {
            SerialExecutor executor = new SerialExecutor(name, new ArrayDeque<>());
            executors.add(executor);
            return executor.tasks()::add;
        }

        @Override
        public void schedule(long delayMillis, Runnable task) {
            if (delayMillis > 0 && delayMillis < BATCHING_DELAY_MILLIS) {
                shortTimers.execute(task);
            } else {
                timers.add(new Timer(clockMillis + delayMillis, ++lastTimer, this, task));
            }
        }

        @Override
        public long monotonicMillis() {
            return clockMillis;
        }

        @Override
        public long wallClockMillis() {
            return clockMillis;
        }

        @Override
        public long uniqueNumber() {
            return random.nextLong(1, Long.MAX_VALUE);
        }

        @Override
        public long heapBytes() {
            return heapBytes;
        }
    }
}
