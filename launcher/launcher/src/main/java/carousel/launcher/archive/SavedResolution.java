package carousel.launcher.archive;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reuses the result of the first resolution in the training run of {@code carousel-archive}. The result is a file in
 * the framework's cache directory, so only a node that starts from the prepared cache has it.
 *
 * <p>OSGi has no API for this: a resolver hook runs after the search for candidates, which is the expensive part. So
 * this class gives the saved wires to the methods that Felix calls with its own resolver's result. Felix then knows
 * every capability and {@code uses} constraint as usual, and resolves later bundles against them.
 * {@code SavedResolutionTest} fails if a new version of Felix breaks that.
 */
public final class SavedResolution {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    static final String FILE_NAME = "resolution";

    private final boolean isTraining;
    private volatile boolean isReused;

    /** @param isTraining whether to save the result instead of reusing one */
    public SavedResolution(boolean isTraining) {
        this.isTraining = isTraining;
    }

    /** Returns whether the saved result has been applied. */
    public boolean isReused() {
        return isReused;
    }

    /** Resolves the bundles for the first time. Call it before any bundle starts, while no other thread resolves. */
    void resolve(BundleContext system, Collection<Bundle> bundles) {
        Path file = Path.of(system.getProperty(Constants.FRAMEWORK_STORAGE), FILE_NAME);
        WireTable table = new WireTable(system);
        if (!isTraining && Files.exists(file)) {
            isReused = reuse(system.getBundle(), table, file);
        }
        // If the saved result has been applied, this only retries the bundles that the training run could not resolve.
        system.getBundle().adapt(FrameworkWiring.class).resolveBundles(bundles);
        if (isTraining) {
            try {
                Files.write(file, table.encode());
            } catch (IOException e) {
                LOGGER.warn("The resolution of the bundles is not saved, so nodes start more slowly: {}", e.toString());
            }
        }
    }

    private static boolean reuse(Bundle framework, WireTable table, Path file) {
        try (InputStream in = new FileInputStream(file.toFile())) {
            Map<BundleRevision, List<BundleWire>> wires = table.decode(in.readAllBytes());
            Object resolver = method(framework, "getResolver").invoke(framework);
            Method mark = method(resolver, "markResolvedRevisions", Map.class);
            Method announce = method(resolver, "fireResolvedEvents", Map.class);
            mark.invoke(resolver, wires);
            announce.invoke(resolver, wires);
            return true;
        } catch (IOException e) {
            LOGGER.debug("{} is not used: {}", file, e.getMessage());
        } catch (ReflectiveOperationException e) {
            LOGGER.warn("{} cannot be applied, so the bundles are resolved again", file, e);
        }
        return false;
    }

    /** Returns an accessible method that the class of an object declares. */
    static Method method(Object target, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = target.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
