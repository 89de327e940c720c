package carousel.os.internal;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads the state of this process's threads from proc(5) and their CPU clocks. If a thread has exited or /proc is
 * missing, the methods return values that trigger no action. Not thread-safe.
 */
final class ProcessThreads implements SupportThreadBudget.Threads {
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

    private final Scheduler scheduler;
    private final long[] timespec = new long[2];

    /** Whether each thread of the last scan is a support thread. It saves reading every name at each scan. */
    private Map<Integer, Boolean> known = Map.of();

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
    public int[] supportThreads() {
        Map<Integer, Boolean> current = new HashMap<>();
        for (int threadId : all()) {
            Boolean support = known.get(threadId);
            current.put(threadId, support == null ? SUPPORT_THREADS.contains(name(threadId)) : support);
        }
        known = current;
        return current.keySet().stream()
                .filter(threadId -> current.getOrDefault(threadId, false))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    @Override
    public boolean isRunnable(int threadId) {
        String stat = read(threadId + "/stat");
        return stat.startsWith("R", stat.lastIndexOf(')') + 2);
    }

    @Override
    public long cpuNanos(int threadId) {
        return clockNanos((~threadId << 3) | THREAD_CLOCK_BITS);
    }

    @Override
    public long processCpuNanos() {
        return clockNanos(CLOCK_PROCESS_CPUTIME_ID);
    }

    private long clockNanos(int clockId) {
        return LibC.clock_gettime(clockId, timespec) == 0 ? TimeUnit.SECONDS.toNanos(timespec[0]) + timespec[1] : 0;
    }

    @Override
    public void setRealTime(int threadId, boolean realTime) {
        // The name is checked again because Linux may have reused the id since the thread was first seen.
        String name = name(threadId);
        if (SUPPORT_THREADS.contains(name)) {
            int priority = name.equals(OPTIMISING_COMPILER) ? OPTIMISING_COMPILER_PRIORITY : SUPPORT_PRIORITY;
            scheduler.setPriority(threadId, realTime ? priority : 0);
        }
    }
}
