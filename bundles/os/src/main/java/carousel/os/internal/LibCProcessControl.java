package carousel.os.internal;

import carousel.api.internal.os.ProcessControl;
import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Controls memory locking and scheduling with mlockall, sched_setscheduler and setpriority. */
final class LibCProcessControl extends LibCUser implements ProcessControl {
    private static final int MCL_CURRENT = 1;
    private static final int MCL_FUTURE = 2;
    /** Makes mlockall lock each page only when it is first touched. Requires Linux 4.4. */
    private static final int MCL_ONFAULT = 4;

    private static final int RLIMIT_MEMLOCK = 8;
    private static final long RLIM_INFINITY = -1;
    private static final int CAP_IPC_LOCK = 14;
    private static final int HEXADECIMAL = 16;

    private static final int SCHED_RR = 2;
    /** Threads and processes started by a real-time thread get normal scheduling. */
    private static final int SCHED_RESET_ON_FORK = 0x40000000;

    private static final int PRIO_PROCESS = 0;
    private static final int CALLING_THREAD = 0;
    private static final int ESRCH = 3;

    /**
     * The HotSpot threads that the event loop waits for, and that run no application code. The JVM's locks have no
     * priority inheritance. These threads get the loop's own priority, because the loop may spin while it waits: with a
     * lower one, nodes that share their CPUs could starve them forever. The optimising compiler is left out, because it
     * can be busy for many seconds.
     */
    private static final List<String> JVM_THREADS = List.of(
            "VM Thread",
            "GC Thread",
            "C1 CompilerThre",
            "Sweeper thread",
            "Service Thread",
            "Monitor Deflati",
            "Reference Handl",
            "VM Periodic Tas");

    private static final Path PROCESS = Path.of("/proc/self");

    private final RootCgroup rootCgroup = new RootCgroup(Path.of("/sys/fs/cgroup"));

    /**
     * Loads the C library.
     *
     * @throws LinkageError if the C library cannot be called
     */
    LibCProcessControl() {
        LibC.load();
    }

    /**
     * Locks the process's memory, unless a finite RLIMIT_MEMLOCK applies. Locking would be unsafe under such a limit:
     * every later memory mapping counts in full against it, and the JVM terminates when a mapping fails.
     */
    @Override
    public void lockMemory() throws MemoryLimitException, SystemCallException {
        if (LibC.setrlimit(RLIMIT_MEMLOCK, new long[] {RLIM_INFINITY, RLIM_INFINITY}) != 0) {
            SystemCallException failure = LibC.failure();
            if (!isUnlimited() && !hasCapability(CAP_IPC_LOCK)) {
                throw new MemoryLimitException(failure);
            }
        }
        if (LibC.mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) != 0) {
            throw LibC.failure();
        }
    }

    private static boolean isUnlimited() {
        long[] limits = new long[2];
        return LibC.getrlimit(RLIMIT_MEMLOCK, limits) == 0 && limits[0] == RLIM_INFINITY;
    }

    private static boolean hasCapability(int number) {
        try {
            for (String line : Files.readAllLines(PROCESS.resolve("status"))) {
                if (line.startsWith("CapEff:")) {
                    long capabilities = Long.parseUnsignedLong(
                            line.substring(line.indexOf(':') + 1).strip(), HEXADECIMAL);
                    return (capabilities >>> number & 1) == 1;
                }
            }
        } catch (IOException e) {
            return false; // unknown, so assume that the capability is missing
        }
        return false;
    }

    @Override
    public int scheduleInRealTime() throws SchedulingRefusedException {
        int priority = LibC.sched_get_priority_max(SCHED_RR);
        if (priority < 0) {
            throw new SchedulingRefusedException(priority, LibC.failure());
        }
        schedule(CALLING_THREAD, priority);
        for (int threadId : ProcessThreads.named(JVM_THREADS)) {
            schedule(threadId, priority);
        }
        return priority;
    }

    private static void schedule(int threadId, int priority) throws SchedulingRefusedException {
        if (LibC.sched_setscheduler(threadId, SCHED_RR | SCHED_RESET_ON_FORK, new int[] {priority}) != 0
                && Native.getLastError() != ESRCH) {
            throw new SchedulingRefusedException(priority, LibC.failure());
        }
    }

    @Override
    public void setNice(int nice) throws SystemCallException {
        if (LibC.setpriority(PRIO_PROCESS, CALLING_THREAD, nice) != 0) {
            throw LibC.failure();
        }
    }

    @Override
    public boolean moveToRootCgroup() throws IOException {
        return rootCgroup.enter();
    }
}
