package carousel.launcher.resident;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Brings into memory all code that the node may run later. The JVM reads code at its first use, on whichever thread
 * uses it, and that may be the event loop at a time when the disk does not respond.
 *
 * <p>There are three sources of code: bundles ({@link BundleContents}), the class path ({@link ClassPath}), and the
 * JDK ({@link JdkClasses}, {@link MappedFiles}). Classes in the class archive need no loading in advance, because the
 * archive is one of the mapped files.
 */
public final class ResidentCode {
    /** The file of {@link #saveJdkIndex}. */
    private static final String JDK_INDEX = "jdk-blocks";

    private final MappedFiles mappedFiles;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private volatile boolean started;

    private ResidentCode(MappedFiles mappedFiles) {
        this.mappedFiles = mappedFiles;
    }

    /** Saves the positions of the JDK's modules in the framework's cache directory, for nodes that get a copy of it. */
    public static void saveJdkIndex(Path cache) throws IOException {
        MappedFiles.saveBlocks(cache.resolve(JDK_INDEX));
    }

    /**
     * Starts loading in the background. Call this and {@link #watchBundles} before any bundle starts.
     *
     * <p>Registers a {@link Runnable} with the property {@code carousel.resident}, which returns when everything is in
     * memory. The engine runs it before it reports ready.
     *
     * @param context the context of the system bundle
     * @param archived whether the JVM uses the class archive. Its training run has loaded the same classes
     * @param cache the framework's cache directory
     * @param classPath one class of each jar on the class path that the node uses
     */
    public static ResidentCode install(BundleContext context, boolean archived, Path cache, Class<?>... classPath) {
        JdkClasses.loadNativeLibraries();
        // The JVM uses an archive only on the JDK of its training run, which has also saved the index.
        ResidentCode code = new ResidentCode(new MappedFiles(archived ? cache.resolve(JDK_INDEX) : null));
        context.registerService(
                Runnable.class, code::finish, FrameworkUtil.asDictionary(Map.of("carousel.resident", true)));
        Thread thread = new Thread(() -> code.load(archived, classPath), "carousel-preload");
        thread.setDaemon(true);
        thread.start();
        return code;
    }

    /**
     * Keeps the classes of the resolved bundles in memory, and those of each bundle that is resolved later.
     *
     * @param isArchived selects the resolved bundles whose classes all come from the class archive
     */
    public void watchBundles(BundleContext context, Predicate<Bundle> isArchived) {
        context.addBundleListener((SynchronousBundleListener) this::bundleChanged);
        for (Bundle bundle : context.getBundles()) {
            if (bundle.getState() != Bundle.INSTALLED && !isArchived.test(bundle)) {
                BundleContents.keepInMemory(bundle);
            }
        }
    }

    private void load(boolean archived, Class<?>[] classPath) {
        try {
            ClassPath.openJars();
            if (!archived) {
                ClassPath.load(classPath);
                JdkClasses.load();
            }
            JdkClasses.readFiles();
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
