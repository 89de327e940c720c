package carousel.api.process;

import java.util.concurrent.RejectedExecutionException;

/**
 * The operating system denied a new thread, usually because the process has reached its task limit. The shortage may
 * be temporary, so fail the current request and keep serving.
 */
public final class ThreadStartException extends RejectedExecutionException {
    private static final long serialVersionUID = 1;

    ThreadStartException(String threadName, OutOfMemoryError cause) {
        super("cannot start the thread " + threadName + ": the node is at its task limit or short of memory", cause);
    }

    /**
     * Returns whether a failure is that of a thread start. That is this exception, or the {@link OutOfMemoryError} that
     * the JVM throws for a thread that does not come from {@link DaemonThreads}.
     */
    public static boolean matches(Throwable failure) {
        return failure instanceof ThreadStartException
                || (failure instanceof OutOfMemoryError
                        && String.valueOf(failure.getMessage()).contains("native thread"));
    }
}
