package carousel.os.internal;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs the JVM's support threads, such as the JIT compilers, at a low real-time priority, within a budget of CPU
 * time.
 *
 * <p>The event loop shares locks with these threads, and the JVM's locks have no priority inheritance. With normal
 * scheduling, a support thread that is preempted while it holds a lock blocks the loop until the other processes of the
 * host have had their turn. The budget keeps a long series of compilations from starving those processes.
 */
final class SupportThreadBudget {
    static final long POLL_MILLIS = 1000;

    /** The largest budget. It covers the compilation of a node's message path. */
    static final long MAX_BUDGET_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The budget at which the threads return to real-time scheduling. */
    static final long RESUME_BUDGET_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The rate at which the budget is refilled, as a share of one CPU. */
    static final double CPU_SHARE = 0.25;

    /** Access to the threads of this process. */
    interface Threads {
        /** Returns the ids of the current support threads. The JVM starts and stops compiler threads on demand. */
        int[] supportThreads();

        /** Returns whether a thread is running or waiting for a CPU. */
        boolean isRunnable(int threadId);

        /** Returns the CPU time that a thread has used, or 0 if it has exited. */
        long cpuNanos(int threadId);

        /** Returns the CPU time that the whole process has used. */
        long processCpuNanos();

        /** Gives a thread a low real-time priority, or restores normal scheduling. */
        void setRealTime(int threadId, boolean realTime);
    }

    private final Threads threads;
    private Map<Integer, Long> cpuNanosByThread = new HashMap<>();

    /** The threads that were runnable at the last poll, but had not run since the poll before. */
    private Set<Integer> waiting = Set.of();

    private long budgetNanos = MAX_BUDGET_NANOS;
    private boolean realTime;
    private long lastPollNanos;
    private long lastProcessCpuNanos;

    SupportThreadBudget(Threads threads) {
        this.threads = threads;
    }

    /** Gives the threads real-time priority. Call {@link #poll} every {@link #POLL_MILLIS} afterwards. */
    void start(long nanoTime) {
        lastPollNanos = nanoTime;
        lastProcessCpuNanos = threads.processCpuNanos();
        setRealTime(true);
    }

    /** Updates the budget, and changes the scheduling of the threads if it is exhausted or has recovered. */
    void poll(long nanoTime) {
        long refillNanos = (long) ((nanoTime - lastPollNanos) * CPU_SHARE);
        long processCpuNanos = threads.processCpuNanos();
        long processUsedNanos = processCpuNanos - lastProcessCpuNanos;
        lastPollNanos = nanoTime;
        lastProcessCpuNanos = processCpuNanos;
        if (!realTime) {
            refill(refillNanos);
            if (budgetNanos >= RESUME_BUDGET_NANOS) {
                setRealTime(true);
            }
            return;
        }
        if (processUsedNanos <= refillNanos) {
            // A quiet process cannot overdraw the budget, so all its CPU time is charged, which saves a thread scan.
            refill(refillNanos - processUsedNanos);
            waiting = Set.of();
            return;
        }
        Map<Integer, Long> before = cpuNanosByThread;
        cpuNanosByThread = new HashMap<>();
        Set<Integer> waitedBefore = waiting;
        waiting = new HashSet<>();
        long usedNanos = 0;
        for (int threadId : threads.supportThreads()) {
            long cpuNanos = threads.cpuNanos(threadId);
            long threadUsedNanos = cpuNanos - before.getOrDefault(threadId, 0L);
            cpuNanosByThread.put(threadId, cpuNanos);
            usedNanos += Math.max(0, threadUsedNanos);
            if (threadUsedNanos == 0 && threads.isRunnable(threadId)) {
                waiting.add(threadId);
            }
        }
        // The threads' totals include the quiet periods since the last scan, which have already been charged.
        refill(refillNanos - Math.min(usedNanos, processUsedNanos));
        if (!Collections.disjoint(waiting, waitedBefore)) {
            // Threads of higher priority occupy every CPU, and may be spinning until the waiting thread has run. The
            // kernel reserves some CPU time for normal threads, but none for low real-time priorities.
            budgetNanos = Math.min(budgetNanos, 0);
        }
        if (budgetNanos <= 0) {
            setRealTime(false);
        }
    }

    /** Restores normal scheduling. */
    void stop() {
        setRealTime(false);
    }

    private void refill(long nanos) {
        budgetNanos = Math.min(MAX_BUDGET_NANOS, budgetNanos + nanos);
    }

    private void setRealTime(boolean enabled) {
        realTime = enabled;
        waiting = Set.of();
        cpuNanosByThread = new HashMap<>();
        for (int threadId : threads.supportThreads()) {
            threads.setRealTime(threadId, enabled);
            cpuNanosByThread.put(threadId, threads.cpuNanos(threadId));
        }
    }
}
