package carousel.api.process;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates named threads that do not keep the JVM alive. If such a thread cannot be started, {@link Thread#start} throws
 * a {@link ThreadStartException} instead of an {@link OutOfMemoryError}. For executors, see {@link ThreadPools}.
 * Thread-safe.
 */
public final class DaemonThreads {
    private static final AtomicLong FAILED_STARTS = new AtomicLong();

    private DaemonThreads() {}

    /** Returns a factory whose threads all have this name. */
    public static ThreadFactory named(String name) {
        return task -> create(name, task);
    }

    /** Returns a new thread that has not been started yet. */
    public static Thread create(String name, Runnable task) {
        return new DaemonThread(name, task);
    }

    /**
     * Runs the task on a new thread, and returns that thread.
     *
     * @throws ThreadStartException if the operating system denies the thread
     */
    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }

    /**
     * Starts a thread from {@link #create}: immediately, or after a shortage of threads has ended. The thread is not
     * alive until then, so {@link Thread#join} does not wait for it. It does see an earlier interrupt.
     *
     * @return the thread
     */
    public static Thread startWhenPossible(Thread thread) {
        new StartAttempts(thread::start, StartAttempts.LATER).attempt();
        return thread;
    }

    /** Returns how many starts of threads from this class and from {@link ThreadPools} have failed. */
    public static long failedStarts() {
        return FAILED_STARTS.get();
    }

    static void countFailedStart() {
        FAILED_STARTS.incrementAndGet();
    }

    private static final class DaemonThread extends Thread {
        DaemonThread(String name, Runnable task) {
            super(task, name);
            setDaemon(true);
        }

        @Override
        public synchronized void start() {
            try {
                super.start();
            } catch (OutOfMemoryError e) {
                countFailedStart();
                throw new ThreadStartException(getName(), e);
            }
        }
    }
}
