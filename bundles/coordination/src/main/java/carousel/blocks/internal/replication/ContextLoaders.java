package carousel.blocks.internal.replication;

import carousel.api.process.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * Gives the library's threads an application's context class loader only while they run its tasks. An idle thread can
 * outlive the application, and can serve its successor after a reload.
 */
public final class ContextLoaders {
    private ContextLoaders() {}

    /** Returns a factory whose threads do not inherit the context class loader. */
    static ThreadFactory neutralThreads(String name) {
        return task -> {
            Thread thread = DaemonThreads.create(name, task);
            thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
            return thread;
        };
    }

    /** Returns an executor whose tasks have the context class loader that the current thread has now. */
    public static Executor withCurrent(Executor executor) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        if (ClassLoader.getSystemClassLoader().equals(loader)) {
            return executor;
        }
        return task -> executor.execute(() -> {
            Thread thread = Thread.currentThread();
            ClassLoader before = thread.getContextClassLoader();
            thread.setContextClassLoader(loader);
            try {
                task.run();
            } finally {
                thread.setContextClassLoader(before);
            }
        });
    }
}
