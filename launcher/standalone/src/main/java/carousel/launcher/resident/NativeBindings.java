package carousel.launcher.resident;

import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleReference;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleRevisions;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unbinds the native methods of one old version of a Carousel bundle. JNA keeps a class that it has bound, and with it
 * the whole class loader, until then.
 *
 * <p>A call that is in progress at that moment would crash the JVM, and a later one would fail. So the class loader must
 * be stale, and no thread that outlived the bundle may be in a native method. If a bound class has a static
 * weak reference named {@code users}, it must be cleared. All of this must hold in two consecutive checks.
 */
public final class NativeBindings {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String JNA = "com.sun.jna";
    private static final Executor LATER = CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Runnable::run);

    private final Class<?> jna;
    private final Bundle bundle;
    private final List<Class<?>> classes;
    private final Set<Thread> lateCallers = new HashSet<>();
    private boolean wasUnused;

    private NativeBindings(Class<?> jna, Bundle bundle, List<Class<?>> classes) {
        this.jna = jna;
        this.bundle = bundle;
        this.classes = classes;
        // The bundle has stopped and its next version has not started, so these threads run old code.
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            if (isInNativeMethod(stack)) {
                lateCallers.add(thread);
            }
        });
    }

    /** Watches for bundles that are updated, refreshed or uninstalled. */
    public static void watch(BundleContext system) {
        // JNA may be updated together with the bundle, so its class is looked up while the bundle is still wired to it.
        Map<Bundle, Class<?>> stoppedUsers = new ConcurrentHashMap<>();
        system.addBundleListener((SynchronousBundleListener) event -> {
            Bundle bundle = event.getBundle();
            boolean isRelevant = event.getType() == BundleEvent.STARTED
                    || event.getType() == BundleEvent.STOPPED
                    || event.getType() == BundleEvent.UNRESOLVED;
            if (!isRelevant || system.getBundle().getState() != Bundle.ACTIVE || !usesJna(bundle)) {
                return;
            }
            try {
                if (event.getType() == BundleEvent.STARTED) {
                    clearThreadLocal(bundle);
                } else if (event.getType() == BundleEvent.STOPPED) {
                    Class<?> jna = bundle.loadClass(JNA + ".Native");
                    // This loads the types of all signatures, which a stale class loader could no longer do.
                    var _ = jna.getMethods();
                    stoppedUsers.put(bundle, jna);
                } else {
                    unbindLater(stoppedUsers.remove(bundle), bundle);
                }
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                warn(bundle, e);
            }
        });
    }

    private static boolean usesJna(Bundle bundle) {
        return String.valueOf(bundle.getSymbolicName()).startsWith("carousel.")
                && String.valueOf(bundle.getHeaders("").get("Import-Package")).contains(JNA);
    }

    /**
     * Binding functions leaves an object of JNA in the thread that has started the bundle. That thread belongs to the
     * framework, and would keep this version of JNA forever.
     */
    private static void clearThreadLocal(Bundle bundle) throws ReflectiveOperationException {
        Class<?> structure = bundle.loadClass(JNA + ".Structure");
        if (structure.getClassLoader() instanceof BundleReference) {
            Field busy = structure.getDeclaredField("busy");
            busy.setAccessible(true);
            ((ThreadLocal<?>) busy.get(null)).remove();
        }
    }

    private static void unbindLater(@Nullable Class<?> jna, Bundle bundle) throws ReflectiveOperationException {
        if (jna != null) {
            for (List<Class<?>> classes : boundClasses(jna, bundle).values()) {
                LATER.execute(new NativeBindings(jna, bundle, classes)::check);
            }
        }
    }

    private static Map<ClassLoader, List<Class<?>>> boundClasses(Class<?> jna, Bundle bundle)
            throws ReflectiveOperationException {
        Field field = jna.getDeclaredField("registeredClasses");
        field.setAccessible(true);
        Map<?, ?> registered = (Map<?, ?>) field.get(null);
        List<Class<?>> classes = new ArrayList<>();
        synchronized (registered) { // JNA uses this lock.
            registered.keySet().forEach(type -> classes.add((Class<?>) type));
        }
        return classes.stream()
                .filter(type -> type.getClassLoader() instanceof BundleReference owner
                        && owner.getBundle().equals(bundle))
                .collect(Collectors.groupingBy(Class::getClassLoader));
    }

    private void check() {
        try {
            boolean isUnused = isStale(classes.get(0)) && !isCalled() && !isInUse();
            if (isUnused && wasUnused) {
                unbind();
            } else {
                wasUnused = isUnused;
                LATER.execute(this::check);
            }
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            warn(bundle, e);
        }
    }

    private static boolean isStale(Class<?> type) {
        if (!(type.getClassLoader() instanceof BundleReference owner)) {
            return false;
        }
        for (BundleRevision revision :
                owner.getBundle().adapt(BundleRevisions.class).getRevisions()) {
            BundleWiring wiring = revision.getWiring();
            if (wiring != null && type.getClassLoader().equals(wiring.getClassLoader())) {
                return false;
            }
        }
        return true;
    }

    private boolean isCalled() {
        // A thread that has left the old code is forgotten, because it may be in the new version's code next time.
        lateCallers.removeIf(thread -> !isInNativeMethod(thread.getStackTrace()));
        return !lateCallers.isEmpty();
    }

    private boolean isInNativeMethod(StackTraceElement[] stack) {
        return stack.length > 0
                && classes.stream().anyMatch(type -> type.getName().equals(stack[0].getClassName()));
    }

    /** Reads a field, because a reflective call may have to load classes, which a stale class loader cannot do. */
    private boolean isInUse() throws ReflectiveOperationException {
        for (Class<?> type : classes) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals("users")) {
                    field.setAccessible(true);
                    if (field.get(null) instanceof Reference<?> users && !users.refersTo(null)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private void unbind() throws ReflectiveOperationException {
        for (Class<?> type : classes) {
            jna.getMethod("unregister", Class.class).invoke(null, type);
            // JNA's weak cache of options refers to its own key.
            Map<?, ?> options =
                    (Map<?, ?>) jna.getMethod("getLibraryOptions", Class.class).invoke(null, type);
            options.values().remove(type);
        }
        if (isStale(jna)) {
            stopCleaner();
        }
    }

    /**
     * The cleaner thread of an old JNA waits for objects that JNA's own static fields keep, and so never exits. JNA frees
     * their native memory when its classes are collected.
     */
    private void stopCleaner() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (jna.getClassLoader().equals(thread.getClass().getClassLoader())) {
                thread.interrupt();
            }
        }
    }

    private static void warn(Bundle bundle, Throwable cause) {
        LOGGER.warn("The old classes of bundle {} stay in memory: {}", bundle.getSymbolicName(), cause.toString());
    }
}
