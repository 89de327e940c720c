package carousel.embedded.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Starts the timer thread of {@link CompletableFuture} before the node uses it. That thread never exits. It keeps the
 * context class loader of its creator, so a web application that caused its start could never be unloaded.
 */
public final class JdkTimer {
    private JdkTimer() {}

    public static void start() {
        Thread thread = Thread.currentThread();
        ClassLoader loader = thread.getContextClassLoader();
        if (ClassLoader.getSystemClassLoader().equals(loader)) {
            return;
        }
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        try {
            var _ = new CompletableFuture<>().orTimeout(0, TimeUnit.SECONDS);
        } finally {
            thread.setContextClassLoader(loader);
        }
    }
}
