package carousel.launcher.archive;

import carousel.text.value.Booleans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.felix.framework.BundleRevisionImpl;
import org.apache.felix.framework.util.FelixConstants;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the classes of the bundles in the {@link SharedJar} from the class path. The JVM takes a class of the class
 * path from its archive as it is, together with its lambdas. For a bundle's own class loader, it must read and compare
 * the class file, and generate every lambda again.
 *
 * <p>Only the wirings of the first resolution are shared. After an update or a refresh, a bundle loads its classes
 * from its own jar, and so do the bundles that OSGi refreshes with it. So every bundle remains replaceable.
 *
 * <p>A class on the class path links to other classes on the class path, whatever its bundle's wiring says. A bundle is
 * therefore shared only if all bundles that provide its classes are shared.
 */
public final class SharedClasses {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** The framework property that turns sharing off with the value {@code false}. */
    private static final String ENABLED = "carousel.shared-classes";

    private final List<String> jarNames;
    private final ClassLoader classPath;

    /** The loaders that Felix gives to new wirings. It is empty, except during the first resolution. */
    private volatile Map<Bundle, DelegationLoader> firstLoaders = Map.of();

    private volatile Map<Bundle, DelegationLoader> shared = Map.of();

    /** @param jarNames the file names of the bundles whose classes are on the class path */
    SharedClasses(List<String> jarNames, ClassLoader classPath) {
        this.jarNames = jarNames;
        this.classPath = classPath;
    }

    /**
     * Returns the shared classes of this process, which may be none. Without the archive, the class path would be read
     * from the disk on demand, so nothing is shared.
     *
     * @param properties the framework's properties
     */
    public static SharedClasses of(ClassArchive archive, Map<String, String> properties) {
        Path jar = archive.sharedJar();
        List<String> jarNames = List.of();
        if (jar != null && (archive.inUse() || archive.trainingLog() != null) && isAllowed(properties)) {
            try {
                jarNames = SharedJar.bundles(jar);
            } catch (IOException e) {
                LOGGER.warn("{} is not used: {}. Run carousel-archive again.", jar, e.getMessage());
            }
        }
        return new SharedClasses(jarNames, ClassLoader.getSystemClassLoader());
    }

    /** Sharing would bypass the signatures of the distribution's bundles, and replace the user's boot delegation. */
    private static boolean isAllowed(Map<String, String> properties) {
        return !Booleans.isOff(properties.get(ENABLED))
                && !"all"
                        .equalsIgnoreCase(properties
                                .getOrDefault("carousel.signers.of", "")
                                .strip())
                && !properties.containsKey(Constants.FRAMEWORK_BOOTDELEGATION)
                && !properties.containsKey(Constants.FRAMEWORK_BUNDLE_PARENT);
    }

    /** Returns the framework's properties with those that sharing needs. */
    @SuppressWarnings("unchecked") // Felix accepts values of any type, although the OSGi API declares strings.
    public Map<String, String> configure(Map<String, String> properties) {
        if (jarNames.isEmpty()) {
            return properties;
        }
        Map<String, Object> all = new HashMap<>(properties);
        all.put(Constants.FRAMEWORK_BOOTDELEGATION, "*");
        all.put(FelixConstants.BOOT_CLASSLOADERS_PROP, new LoadersByBundle());
        return (Map<String, String>) (Map<String, ?>) all;
    }

    /** Resolves the bundles for the first time, and shares those that qualify. Call it before any bundle starts. */
    public void resolve(BundleContext system, Collection<Bundle> bundles) {
        Map<Bundle, DelegationLoader> loaders = new LinkedHashMap<>();
        for (Bundle bundle : bundles) {
            if (jarNames.contains(fileName(bundle.getLocation()))) {
                loaders.put(bundle, new DelegationLoader(classPath));
            }
        }
        firstLoaders = Map.copyOf(loaders);
        system.getBundle().adapt(FrameworkWiring.class).resolveBundles(bundles);
        firstLoaders = Map.of();
        loaders.keySet().removeIf(bundle -> bundle.getState() != Bundle.RESOLVED);
        loaders.keySet().forEach(DynamicImports::wire);
        while (loaders.keySet().removeIf(bundle -> !usesOnly(loaders.keySet(), bundle))) {
            // Removing a bundle may disqualify the bundles that use it.
        }
        loaders.forEach((bundle, loader) ->
                loader.share(((BundleRevisionImpl) bundle.adapt(BundleRevision.class)).getContent()));
        shared = loaders;
        SharedClassOwners.set(loaders);
        if (!loaders.isEmpty()) {
            List<BundleWiring> wirings = new ArrayList<>();
            for (Bundle bundle : loaders.keySet()) {
                wirings.add(bundle.adapt(BundleWiring.class));
            }
            system.addBundleListener((SynchronousBundleListener) event -> warnOfMissedImports(wirings, event));
        }
    }

    /** Logs a warning if a bundle that is resolved later exports a package that a shared bundle would have imported. */
    private static void warnOfMissedImports(List<BundleWiring> sharedWirings, BundleEvent event) {
        BundleWiring exporter =
                event.getType() == BundleEvent.RESOLVED ? event.getBundle().adapt(BundleWiring.class) : null;
        if (exporter == null) {
            return;
        }
        for (BundleWiring importer : sharedWirings) {
            List<String> missed = importer.isCurrent() ? DynamicImports.missed(importer, exporter) : List.of();
            if (!missed.isEmpty()) {
                LOGGER.warn(
                        "The bundle {} cannot use {} from {}, because it runs from the class archive. Set {}=false in"
                                + " framework.properties and restart the node.",
                        importer.getBundle().getSymbolicName(),
                        String.join(", ", missed),
                        event.getBundle().getSymbolicName(),
                        ENABLED);
            }
        }
    }

    /** Returns whether the first wiring of a bundle is shared. */
    public boolean isShared(Bundle bundle) {
        return shared.containsKey(bundle);
    }

    /** Returns whether all classes that a bundle can load come from these bundles or from the system bundle. */
    private static boolean usesOnly(Set<Bundle> allowed, Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        List<Bundle> sources = new ArrayList<>();
        for (BundleWire wire : wiring.getRequiredWires(null)) {
            if (wire.getCapability().getNamespace().startsWith("osgi.wiring.")) {
                sources.add(wire.getProvider().getBundle());
            }
        }
        for (BundleWire fragment : wiring.getProvidedWires(BundleRevision.HOST_NAMESPACE)) {
            sources.add(fragment.getRequirer().getBundle());
        }
        for (Bundle source : sources) {
            if (source.getBundleId() != Constants.SYSTEM_BUNDLE_ID && !allowed.contains(source)) {
                LOGGER.debug("The classes of {} are not shared, because it uses {}", bundle, source);
                return false;
            }
        }
        return true;
    }

    static String fileName(String location) {
        return location.substring(location.lastIndexOf('/') + 1);
    }

    /** The map in which Felix looks up the loader for boot delegation whenever it creates a wiring. */
    private final class LoadersByBundle extends AbstractMap<Bundle, DelegationLoader> {
        private final DelegationLoader unshared = new DelegationLoader(classPath);

        @Override
        public DelegationLoader get(Object bundle) {
            return firstLoaders.getOrDefault(bundle, unshared);
        }

        @Override
        public Set<Entry<Bundle, DelegationLoader>> entrySet() {
            return firstLoaders.entrySet();
        }
    }
}
