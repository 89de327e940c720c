package carousel.embedded.internal;

import carousel.framework.BundleIndex;
import carousel.framework.NodeFramework;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.connect.ConnectModule;
import org.osgi.framework.connect.ModuleConnector;

/**
 * Connects the bundles on the application's class path to the framework. The framework wires them, but the
 * application's class loader loads their classes.
 */
public final class ClassPathBundles implements ModuleConnector {
    static final String SCHEME = "classpath:";

    private final ClassLoader classPath;
    private final Map<String, BundleIndex.Entry> bundles;

    /**
     * Reads the bundle index from a class path.
     *
     * @throws IllegalStateException if the class path contains no Carousel bundles
     */
    public ClassPathBundles(ClassLoader classPath) {
        this.classPath = classPath;
        try {
            bundles = BundleIndex.read(classPath).stream()
                    .collect(Collectors.toMap(entry -> SCHEME + entry.symbolicName(), Function.identity()));
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage() + ".", e);
        }
    }

    public List<NodeFramework.BundleSpec> parts() {
        return bundles.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> new NodeFramework.BundleSpec(
                        entry.getKey(),
                        entry.getValue().startLevel(),
                        OptionalProviders.includes(entry.getValue().symbolicName())))
                .toList();
    }

    @Override
    public Optional<ConnectModule> connect(String location) {
        return Optional.ofNullable(bundles.get(location)).map(entry -> () -> new ClassPathBundle(entry, classPath));
    }

    @Override
    public void initialize(File storage, Map<String, String> configuration) {
        // The connector needs neither storage nor configuration.
    }

    @Override
    public Optional<BundleActivator> newBundleActivator() {
        return Optional.empty();
    }
}
