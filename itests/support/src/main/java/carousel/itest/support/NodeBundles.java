package carousel.itest.support;

import carousel.api.transport.TransportProvider;
import carousel.framework.NodeFramework;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bundles of a test node: those of a distribution, except the ones that need a process of their own.
 *
 * <p>{@code carousel.api} is omitted because the test and all nodes share one copy. Hot deployment is omitted because
 * all nodes would watch the same directory. Also omitted are the resources that several nodes in one process or on one
 * machine cannot share: log targets (nodes log to the test's SLF4J provider instead), the sockets for Corosync clients,
 * and the endpoints of the shell, the console and the metrics.
 */
final class NodeBundles {
    private static final Set<String> EXCLUDED = Set.of(
            "carousel.api",
            "carousel.recorder",
            "carousel.ipc",
            "carousel.shell",
            "carousel.metrics",
            "carousel.console",
            "org.apache.felix.http.jetty12",
            "carousel.deployment",
            "carousel.logging",
            "org.apache.felix.fileinstall");

    static final int ENGINE_START_LEVEL = 25;

    private static final String DEFAULT_START_LEVEL = "20";

    /**
     * A bundle jar.
     *
     * @param startLevel the OSGi start level, 1 or higher
     * @param fragment whether the bundle is a fragment, which cannot be started
     */
    record NodeBundle(Path file, String symbolicName, int startLevel, boolean fragment) {}

    private final List<NodeBundle> bundles;

    private NodeBundles(List<NodeBundle> bundles) {
        this.bundles = bundles;
    }

    /**
     * Returns the bundles of an unpacked distribution.
     *
     * @throws IllegalArgumentException if the directory is not a distribution
     */
    static NodeBundles ofDistribution(Path directory) {
        Path jars = directory.resolve("bundles");
        if (!Files.isDirectory(jars)) {
            throw new IllegalArgumentException(
                    directory + " is not an unpacked distribution: it has no directory \"bundles\".");
        }
        Properties levels = startLevels();
        for (String settings : List.of("defaults", "etc")) {
            Path own = directory.resolve(settings).resolve("start-levels.properties");
            if (Files.isReadable(own)) {
                try (Reader reader = Files.newBufferedReader(own)) {
                    levels.load(reader);
                } catch (IOException e) {
                    throw new UncheckedIOException(
                            "The distribution's " + own + " cannot be read: " + e.getMessage(), e);
                }
            }
        }
        Path list = jars.resolve("LIST"); // Names the jars to use; an upgrade may have left old ones.
        try (Stream<Path> files = Files.list(jars)) {
            List<String> listed = Files.exists(list) ? Files.readAllLines(list) : null;
            return of(
                    files.filter(file -> file.toString().endsWith(".jar"))
                            .filter(file -> listed == null
                                    || listed.contains(file.getFileName().toString()))
                            .sorted()
                            .toList(),
                    levels);
        } catch (IOException e) {
            throw new UncheckedIOException("The bundles in " + jars + " cannot be listed: " + e.getMessage(), e);
        }
    }

    /** Returns the given bundles, which may be in any order. */
    static NodeBundles of(Collection<Path> files) {
        return of(files, startLevels());
    }

    /** Returns the start levels that apply without a {@code start-levels.properties} file. */
    private static Properties startLevels() {
        Properties levels = new Properties();
        levels.setProperty("org.apache.felix.scr", "3");
        levels.setProperty("carousel.engine", Integer.toString(ENGINE_START_LEVEL));
        return levels;
    }

    private static NodeBundles of(Collection<Path> files, Properties levels) {
        List<NodeBundle> bundles = new ArrayList<>();
        for (Path file : files) {
            NodeBundle bundle = read(file, levels);
            if (!EXCLUDED.contains(bundle.symbolicName())) {
                bundles.add(bundle);
            }
        }
        return new NodeBundles(List.copyOf(bundles));
    }

    /** Returns a copy with additional bundles, which start last. */
    NodeBundles with(Collection<Path> files) {
        List<NodeBundle> all = new ArrayList<>(bundles);
        Properties levels = new Properties();
        levels.setProperty("default", Integer.toString(ENGINE_START_LEVEL + 1));
        files.forEach(file -> all.add(read(file, levels)));
        return new NodeBundles(List.copyOf(all));
    }

    NodeBundles without(String symbolicName) {
        return new NodeBundles(bundles.stream()
                .filter(bundle -> !bundle.symbolicName().equals(symbolicName))
                .toList());
    }

    List<NodeBundle> list() {
        return bundles;
    }

    /** Returns the bundles for installation by reference, so that the framework reads each jar in place. */
    List<NodeFramework.BundleSpec> parts() {
        return bundles.stream()
                .map(bundle -> new NodeFramework.BundleSpec(
                        "reference:" + bundle.file().toUri(), bundle.startLevel(), bundle.fragment()))
                .toList();
    }

    private static NodeBundle read(Path file, Properties levels) {
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            String name = manifest == null ? null : manifest.getMainAttributes().getValue("Bundle-SymbolicName");
            if (name == null) {
                throw new IllegalArgumentException(file + " is not a bundle: its manifest has no Bundle-SymbolicName.");
            }
            String symbolicName = name.split(";", 2)[0].strip();
            String level = levels.getProperty(symbolicName, levels.getProperty("default", DEFAULT_START_LEVEL));
            return new NodeBundle(
                    file.toAbsolutePath(),
                    symbolicName,
                    Integer.parseInt(level.strip()),
                    manifest.getMainAttributes().getValue("Fragment-Host") != null);
        } catch (IOException e) {
            throw new UncheckedIOException("The bundle " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the packages that each framework imports from the test's class path: SLF4J, and Carousel's API so that
     * the test can call services.
     */
    static String sharedPackages() {
        return apiPackages() + "," + NodeFramework.PACKAGES;
    }

    /** Returns the {@code Export-Package} header of the API bundle on the class path. */
    private static String apiPackages() {
        URL location =
                TransportProvider.class.getProtectionDomain().getCodeSource().getLocation();
        try {
            Manifest manifest = manifest(Path.of(location.toURI()));
            String exported =
                    manifest == null ? null : manifest.getMainAttributes().getValue("Export-Package");
            if (exported == null) {
                throw new IllegalStateException(
                        "carousel.api on the class path, " + location + ", has no manifest with Export-Package.");
            }
            return exported;
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("The manifest of " + location + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static @Nullable Manifest manifest(Path location) throws IOException {
        if (Files.isDirectory(location)) {
            try (InputStream in = Files.newInputStream(location.resolve("META-INF/MANIFEST.MF"))) {
                return new Manifest(in);
            }
        }
        try (JarFile jar = new JarFile(location.toFile())) {
            return jar.getManifest();
        }
    }
}
