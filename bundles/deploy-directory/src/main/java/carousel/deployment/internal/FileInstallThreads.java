package carousel.deployment.internal;

import java.util.List;

/**
 * Starts a scan in FileInstall, which has no API for that. It has one thread per directory, which waits on its own
 * monitor between scans, without a timeout if {@code felix.fileinstall.poll} is 0. {@code ScanTriggerTest} checks this
 * against the version of FileInstall that the distributions contain.
 */
final class FileInstallThreads {
    private static final String THREAD_CLASS = "org.apache.felix.fileinstall.internal.DirectoryWatcher";

    /** Allows for threads that start while the others are listed. */
    private static final int SPARE_THREADS = 64;

    private final List<String> names;

    /** @param directories the directories as they are written in {@code felix.fileinstall.dir} */
    FileInstallThreads(List<String> directories) {
        names = directories.stream()
                .map(directory -> "fileinstall-" + directory)
                .toList();
    }

    /** Wakes the threads. Returns false if one of them was busy, and so has missed the call. */
    boolean scan() {
        // Thread.getAllStackTraces would be shorter, but it stops all threads at a safepoint.
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[root.activeCount() + SPARE_THREADS];
        int count = root.enumerate(threads);
        boolean allWoken = true;
        for (int i = 0; i < count; i++) {
            if (threads[i].getClass().getName().equals(THREAD_CLASS) && names.contains(threads[i].getName())) {
                allWoken &= wake(threads[i]);
            }
        }
        return allWoken;
    }

    private static boolean wake(Thread thread) {
        synchronized (thread) {
            // The thread may also wait for something else, such as a bundle's start. Only if it waited on this monitor
            // does the notification make it blocked, since it must then reacquire the monitor.
            Thread.State before = thread.getState();
            thread.notifyAll();
            return before != Thread.State.BLOCKED
                    && before != Thread.State.RUNNABLE
                    && thread.getState() == Thread.State.BLOCKED;
        }
    }
}
