package carousel.embedded.internal;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.security.PrivilegedAction;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;

/**
 * Starts the timer thread of {@link CompletableFuture} before the node uses it. That thread never exits. It keeps the
 * context class loader of its creator, and before Java 24 also the loaders of all classes on the creator's stack, so a
 * web application that caused its start could never be unloaded.
 */
public final class JdkTimer {
    private static final int JAVA_WITHOUT_ACCESS_CONTROL = 24;

    private JdkTimer() {}

    @SuppressWarnings("removal")
    public static void start() {
        Thread thread = Thread.currentThread();
        ClassLoader loader = thread.getContextClassLoader();
        if (ClassLoader.getSystemClassLoader().equals(loader)) {
            return;
        }
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        try {
            PrivilegedAction<?> timeout = actionWithoutOwnClass();
            if (Runtime.version().feature() >= JAVA_WITHOUT_ACCESS_CONTROL) {
                timeout.run();
            } else {
                Subject.doAsPrivileged(null, timeout, null); // Unlike doPrivileged, this also leaves out its caller.
            }
        } finally {
            thread.setContextClassLoader(loader);
        }
    }

    private static PrivilegedAction<?> actionWithoutOwnClass() {
        try {
            MethodHandle timeout = MethodHandles.publicLookup()
                    .findVirtual(
                            CompletableFuture.class,
                            "orTimeout",
                            MethodType.methodType(CompletableFuture.class, long.class, TimeUnit.class));
            return MethodHandleProxies.asInterfaceInstance(
                    PrivilegedAction.class,
                    MethodHandles.insertArguments(timeout, 0, new CompletableFuture<>(), 0L, TimeUnit.SECONDS));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Every Java runtime has CompletableFuture.orTimeout.", e);
        }
    }
}
