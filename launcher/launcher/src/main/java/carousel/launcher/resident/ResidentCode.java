package carousel.launcher.resident;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Brings into memory all code that the node may run later. The JVM reads code at its first use, on whichever thread
 * uses it, and that may be the event loop at a time when the disk does not respond.
 *
 * <p>There are three sources of code: bundles ({@link BundleContents}), the class path ({@link ClassPath}), and the
 * JDK ({@link JdkClasses}, {@link MappedFiles}).
 */
public final class ResidentCode {
    private final MappedFiles mappedFiles = new MappedFiles();
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private volatile boolean started;

    private ResidentCode() {}

    /**
     * Starts loading in the background. Call this before any bundle is resolved.
     *
     * <p>Registers a {@link Runnable} with the property {@code carousel.resident}, which returns when everything is in
     * memory. The engine runs it before it reports ready.
     *
     * @param context the context of the system bundle
     * @param classPath one class of each jar on the class path that the node uses
     */
    public static void install(BundleContext context, Class<?>... classPath) {
        JdkClasses.loadNativeLibraries();
        ResidentCode code = new ResidentCode();
        context.addBundleListener((SynchronousBundleListener) code::bundleChanged);
        context.registerService(
                Runnable.class, code::finish, FrameworkUtil.asDictionary(Map.of("carousel.resident", true)));
        Thread thread = new Thread(() -> code.load(classPath), "carousel-preload");
        thread.setDaemon(true);
        thread.start();
    }

    private void load(Class<?>[] classPath) {
        try {
            ClassPath.load(classPath);
            JdkClasses.load();
            mappedFiles.populate();
        } finally {
            loaded.complete(null);
        }
    }

    private void finish() {
        loaded.join();
        started = true;
        // Repeat this to include the native libraries that bundles have loaded since the first call.
        mappedFiles.populate();
    }

    private void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.RESOLVED) {
            BundleContents.keepInMemory(event.getBundle());
        } else if (event.getType() == BundleEvent.STARTED && started) {
            mappedFiles.populate();
        }
    }
}
