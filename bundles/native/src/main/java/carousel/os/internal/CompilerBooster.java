package carousel.os.internal;

import java.util.HashMap;
import java.util.Map;

/**
 * Prevents real-time threads, of this or other processes, from starving the JIT compiler threads, which would leave the
 * code slow for minutes. A starved compiler thread temporarily gets the lowest real-time priority. The boost is kept
 * short because it delays all processes that are not real-time.
 */
final class CompilerBooster {
    /** The polling interval while a JIT compiler thread has work. */
    static final long BUSY_MILLIS = 200;

    /** The polling interval while all JIT compiler threads are idle. It is long, since polls preempt other threads. */
    static final long IDLE_MILLIS = 1000;

    /** Number of polls between scans for compiler threads, which the JVM starts and stops on demand. */
    private static final int POLLS_PER_SCAN = 25;

    /** The number of polls for which a starved compiler thread keeps its real-time priority. */
    private static final int POLLS_PER_BOOST = 3;

    /** A runnable compiler thread that gets less than this share of a CPU is considered starved. */
    private static final double MIN_CPU_SHARE = 0.1;

    /** Access to the threads of this process. */
    interface Threads {
        /** Returns the ids of the current compiler threads. */
        int[] compilers();

        /** Returns whether a thread is running or waiting for a CPU. */
        boolean isRunnable(int threadId);

        /** Returns the CPU time that a thread has used. */
        long runNanos(int threadId);

        /** Gives a thread the lowest real-time priority, or restores normal scheduling. */
        void setRealTime(int threadId, boolean realTime);
    }

    private static final class Compiler {
        private boolean wasRunnable;
        private long lastRunNanos;
        private int boostPollsLeft;
    }

    private final Threads threads;
    private final Map<Integer, Compiler> compilers = new HashMap<>();
    private int polls;
    private long lastNanos;

    CompilerBooster(Threads threads) {
        this.threads = threads;
    }

    /** Checks every compiler thread. Returns the milliseconds until the next poll. */
    long poll(long nanoTime) {
        if (polls++ % POLLS_PER_SCAN == 0) {
            scanThreads();
        }
        double minRunNanos = (nanoTime - lastNanos) * MIN_CPU_SHARE;
        lastNanos = nanoTime;
        boolean busy = false;
        for (Map.Entry<Integer, Compiler> entry : compilers.entrySet()) {
            Compiler compiler = entry.getValue();
            poll(entry.getKey(), compiler, minRunNanos);
            busy |= compiler.wasRunnable || compiler.boostPollsLeft > 0;
        }
        return busy ? BUSY_MILLIS : IDLE_MILLIS;
    }

    private void scanThreads() {
        Map<Integer, Compiler> known = new HashMap<>(compilers);
        compilers.clear();
        for (int threadId : threads.compilers()) {
            Compiler compiler = known.get(threadId);
            compilers.put(threadId, compiler == null ? new Compiler() : compiler);
        }
    }

    private void poll(int threadId, Compiler compiler, double minRunNanos) {
        if (compiler.boostPollsLeft > 0) {
            if (--compiler.boostPollsLeft == 0) {
                threads.setRealTime(threadId, false);
            }
            return;
        }
        boolean isRunnable = threads.isRunnable(threadId);
        if (isRunnable) {
            long runNanos = threads.runNanos(threadId);
            if (compiler.wasRunnable && runNanos - compiler.lastRunNanos < minRunNanos) {
                threads.setRealTime(threadId, true);
                compiler.boostPollsLeft = POLLS_PER_BOOST;
                isRunnable = false; // Restart the CPU measurement after the boost.
            }
            compiler.lastRunNanos = runNanos;
        }
        compiler.wasRunnable = isRunnable;
    }

    /** Restores normal scheduling for all compiler threads that have real-time priority. */
    void endBoosts() {
        compilers.forEach((threadId, compiler) -> {
            if (compiler.boostPollsLeft > 0) {
                threads.setRealTime(threadId, false);
            }
        });
        compilers.clear();
    }
}
