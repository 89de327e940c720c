package carousel.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A nanosecond clock that pauses while this process waits for a CPU or a disk. A timeout measured with it stretches on
 * an overloaded machine, but still expires if the process is stuck, whether idle or spinning.
 */
final class LoadAwareClock implements LongSupplier {
    /** The operating system's measurements of this process. */
    interface Gauge {
        /** Returns the monotonic elapsed time. */
        long nanoTime();

        /** Returns the total CPU time of all threads. */
        long cpuNanos();

        /** Returns whether a thread other than the caller and the JIT compilers is runnable or waiting for a disk. */
        boolean isBusy();
    }

    private final Gauge gauge;
    private long elapsedNanos;
    private long wallNanos;
    private long cpuNanos;

    LoadAwareClock(Gauge gauge) {
        this.gauge = gauge;
        wallNanos = gauge.nanoTime();
    }

    /** Returns the clock of this process, based on Linux's {@code /proc}. */
    static LoadAwareClock ofThisProcess() {
        return new LoadAwareClock(new ProcessGauge());
    }

    /**
     * Returns this clock's time in nanoseconds. Call this about once per second while waiting, because each call
     * samples the thread states only once and applies the result to the whole interval since the previous call.
     */
    @Override
    public synchronized long getAsLong() {
        long wall = gauge.nanoTime();
        long cpu = gauge.cpuNanos();
        long passed = wall - wallNanos;
        elapsedNanos += gauge.isBusy() ? Math.min(passed, cpu - cpuNanos) : passed;
        wallNanos = wall;
        cpuNanos = cpu;
        return elapsedNanos;
    }

    /**
     * Returns whether a thread is runnable or waiting for a disk, given its {@code stat} line from {@code /proc}. The
     * state follows the thread name, which can contain any character. JIT compiler threads are ignored: nothing waits
     * for them, and this check itself wakes them.
     */
    static boolean hasWork(String line) {
        char state = line.charAt(line.lastIndexOf(')') + 2);
        // Linux truncates the name "C2 CompilerThread" to 15 bytes.
        return (state == 'R' || state == 'D') && !line.contains(" CompilerThre)");
    }

    private static final class ProcessGauge implements Gauge {
        private static final Path THREADS = Path.of("/proc/self/task");

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long cpuNanos() {
            return ProcessHandle.current()
                    .info()
                    .totalCpuDuration()
                    .map(Duration::toNanos)
                    .orElse(0L);
        }

        @Override
        public boolean isBusy() {
            String[] threads = THREADS.toFile().list();
            if (threads == null) {
                return false; // Not Linux.
            }
            int busy = 0;
            for (String thread : threads) {
                if (isBusy(THREADS.resolve(thread).resolve("stat"))) {
                    busy++;
                }
            }
            return busy > 1; // The calling thread always counts as busy.
        }

        private static boolean isBusy(Path file) {
            try {
                return hasWork(Files.readString(file));
            } catch (IOException | IndexOutOfBoundsException e) {
                return false; // The thread has exited.
            }
        }
    }
}
