package carousel.os.internal;

import java.util.concurrent.TimeUnit;

/**
 * Schedules the JVM's support threads, such as the JIT compilers, so that they neither block the event loop nor starve
 * the host.
 *
 * <p>The event loop shares locks with these threads, and the JVM's locks have no priority inheritance. With normal
 * scheduling, a support thread that is preempted while it holds a lock blocks the loop until the other processes of the
 * host have had their turn. With real-time scheduling, a series of compilations blocks those processes instead.
 *
 * <p>So the threads have a low real-time priority only while they have little work. When they exceed a small budget of
 * CPU time, they compete with normal threads, and get real-time priority for one short turn per period. A turn is long
 * enough to release a lock, so the loop waits for about one period at most.
 */
final class SupportThreadBudget {
    /** The share of one CPU that the threads may use in real time. It is also the limit of "little work". */
    static final double CPU_SHARE = 0.05;

    static final long MAX_BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /** The budget is checked whenever the process has used this much CPU time, so an idle node rarely wakes up. */
    static final long CHECK_CPU_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(8);
    static final long TURN_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    /** The number of checks or periods between two scans of the threads, which cost far more than a check. */
    static final int STEPS_PER_SCAN = 30;

    /** Access to the clocks and the support threads of this process. */
    interface Threads {
        /** Updates the set of support threads. The JVM starts and stops compiler threads on demand. */
        void scan();

        /** Returns the CPU time that the support threads have used since the previous call or scan. */
        long takeCpuNanos();

        /** Returns whether a support thread is running or waiting for a CPU. */
        boolean isAnyRunnable();

        /** Gives the support threads a low real-time priority, or restores normal scheduling. */
        void setRealTime(boolean realTime);

        long nanoTime();

        void sleep(long nanos) throws InterruptedException;

        /** Sleeps until the process has used this much more CPU time. */
        void awaitProcessCpu(long nanos) throws InterruptedException;
    }

    private final Threads threads;

    SupportThreadBudget(Threads threads) {
        this.threads = threads;
    }

    /** Schedules the threads until the caller is interrupted, and then restores normal scheduling. */
    void run() throws InterruptedException {
        try {
            while (true) {
                runInRealTime();
                runInTurns();
            }
        } finally {
            threads.scan();
            threads.setRealTime(false);
        }
    }

    /** Returns when the threads have exceeded the budget, or get no CPU time although they have work. */
    private void runInRealTime() throws InterruptedException {
        long budgetNanos = MAX_BUDGET_NANOS;
        long checkedNanos = threads.nanoTime();
        while (true) {
            threads.scan();
            threads.setRealTime(true);
            for (int step = 0; step < STEPS_PER_SCAN; step++) {
                threads.awaitProcessCpu(CHECK_CPU_NANOS);
                long nowNanos = threads.nanoTime();
                budgetNanos = Math.min(budgetNanos + share(nowNanos - checkedNanos), MAX_BUDGET_NANOS);
                budgetNanos -= threads.takeCpuNanos();
                checkedNanos = nowNanos;
                if (budgetNanos < 0) {
                    return;
                }
            }
            if (threads.isAnyRunnable()) {
                // Threads of higher priority may occupy every CPU, and may be spinning until this thread has run. The
                // kernel reserves some CPU time for normal threads, but none for low real-time priorities.
                return;
            }
        }
    }

    /** Returns when the threads have finished their work. */
    private void runInTurns() throws InterruptedException {
        long beginNanos;
        do {
            threads.scan();
            beginNanos = threads.nanoTime();
            for (int step = 0; step < STEPS_PER_SCAN; step++) {
                threads.setRealTime(false);
                threads.sleep(PERIOD_NANOS - TURN_NANOS);
                threads.setRealTime(true);
                threads.sleep(TURN_NANOS);
            }
        } while (threads.takeCpuNanos() > share(threads.nanoTime() - beginNanos) || threads.isAnyRunnable());
    }

    private static long share(long elapsedNanos) {
        return (long) (elapsedNanos * CPU_SHARE);
    }
}
