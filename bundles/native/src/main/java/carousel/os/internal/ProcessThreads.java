package carousel.os.internal;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads the state of this process's threads from proc(5) and their CPU clocks. If a thread has exited or /proc is
 * missing, the methods return values that trigger no action. Not thread-safe.
 */
final class ProcessThreads extends LibCUser implements SupportThreadBudget.Threads {
    private static final String TASKS = "/proc/self/task/";

    private static final String OPTIMISING_COMPILER = "C2 CompilerThre";

    /** The optimising compiler can run for a whole time slice of 100 ms, so the other threads may preempt it. */
    private static final int OPTIMISING_COMPILER_PRIORITY = 1;

    private static final int SUPPORT_PRIORITY = 2;

    /**
     * The HotSpot threads that hold locks that the event loop needs, or that a safepoint waits for, and that run no
     * application code. Linux truncates thread names to 15 characters.
     */
    private static final Set<String> SUPPORT_THREADS = Set.of(
            "C1 CompilerThre",
            OPTIMISING_COMPILER,
            "Sweeper thread",
            "Service Thread",
            "Monitor Deflati",
            "Reference Handl",
            "VM Periodic Tas");

    static final long NO_THREAD = -1;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int CLOCK_MONOTONIC = 1;
    private static final int CLOCK_PROCESS_CPUTIME_ID = 2;

    /** The low three bits of the id of a thread's CPU clock; see pthread_getcpuclockid(3). */
    private static final int THREAD_CLOCK_BITS = 6;

    /** More than a thread's name, or the fields of {@code stat} up to its state, can take. */
    private static final int READ_BYTES = 64;

    /** Changes the scheduling of a thread. A thread that has exited is ignored. */
    interface Scheduler {
        /** Sets a real-time priority, or normal scheduling if the priority is 0. */
        void setPriority(int threadId, int priority);
    }

    /** A support thread, with its real-time priority and its CPU time at the last reading. */
    private static final class SupportThread {
        final int id;
        final int priority;
        long cpuNanos;

        SupportThread(int id, int priority, long cpuNanos) {
            this.id = id;
            this.priority = priority;
            this.cpuNanos = cpuNanos;
        }
    }

    private final Scheduler scheduler;
    private final long[] timespec = new long[2];
    private SupportThread[] supportThreads = {};

    /** The other threads of the last scan. It saves reading every name at each scan. */
    private Set<Integer> otherThreads = Set.of();

    ProcessThreads(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Returns the ids of the threads whose names start with one of these prefixes. */
    static int[] named(String... names) {
        return Arrays.stream(all())
                .filter(threadId -> Stream.of(names).anyMatch(name(threadId)::startsWith))
                .toArray();
    }

    private static int[] all() {
        String[] names = new File(TASKS).list();
        return names == null
                ? new int[0]
                : Stream.of(names).mapToInt(Integer::parseInt).toArray();
    }

    private static String name(int threadId) {
        return read(threadId + "/comm").strip();
    }

    private static String read(String file) {
        try (InputStream input = new FileInputStream(TASKS + file)) {
            byte[] bytes = new byte[READ_BYTES];
            return new String(bytes, 0, Math.max(0, input.read(bytes)), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public void scan() {
        List<SupportThread> support = new ArrayList<>();
        Set<Integer> others = new HashSet<>();
        for (int threadId : all()) {
            String name = otherThreads.contains(threadId) ? "" : name(threadId);
            if (SUPPORT_THREADS.contains(name)) {
                int priority = name.equals(OPTIMISING_COMPILER) ? OPTIMISING_COMPILER_PRIORITY : SUPPORT_PRIORITY;
                support.add(new SupportThread(threadId, priority, cpuNanos(threadId)));
            } else {
                others.add(threadId);
            }
        }
        supportThreads = support.toArray(new SupportThread[0]);
        otherThreads = others;
    }

    @Override
    public long takeCpuNanos() {
        long usedNanos = 0;
        for (SupportThread thread : supportThreads) {
            long cpuNanos = cpuNanos(thread.id);
            usedNanos += Math.max(0, cpuNanos - thread.cpuNanos);
            thread.cpuNanos = cpuNanos;
        }
        return usedNanos;
    }

    @Override
    public boolean isAnyRunnable() {
        for (SupportThread thread : supportThreads) {
            if (isRunnable(thread.id)) {
                return true;
            }
        }
        return false;
    }

    static boolean isRunnable(int threadId) {
        String stat = read(threadId + "/stat");
        return stat.startsWith("R", stat.lastIndexOf(')') + 2);
    }

    /** Returns the CPU time that a thread has used, or {@link #NO_THREAD} if this process has no such thread. */
    long cpuNanos(int threadId) {
        return LibC.clock_gettime((~threadId << 3) | THREAD_CLOCK_BITS, timespec) == 0
                ? TimeUnit.SECONDS.toNanos(timespec[0]) + timespec[1]
                : NO_THREAD;
    }

    @Override
    public void setRealTime(boolean realTime) {
        for (SupportThread thread : supportThreads) {
            // The thread may have exited since the scan, and Linux may have given its id to another process.
            if (cpuNanos(thread.id) != NO_THREAD) {
                scheduler.setPriority(thread.id, realTime ? thread.priority : 0);
            }
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        sleep(CLOCK_MONOTONIC, nanos); // Thread.sleep of Java 17 rounds up to milliseconds.
    }

    @Override
    public void awaitProcessCpu(long nanos) throws InterruptedException {
        sleep(CLOCK_PROCESS_CPUTIME_ID, nanos);
    }

    /** Notices an interrupt only after the sleep. A signal ends the sleep early, which is harmless. */
    private void sleep(int clockId, long nanos) throws InterruptedException {
        timespec[0] = nanos / SECOND_NANOS;
        timespec[1] = nanos % SECOND_NANOS;
        int error = LibC.clock_nanosleep(clockId, 0, timespec, 0);
        if (error != 0 && error != LibC.EINTR) {
            throw new UncheckedIOException(LibC.failure(error));
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
