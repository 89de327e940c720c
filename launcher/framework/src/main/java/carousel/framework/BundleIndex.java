package carousel.framework;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * An index of the manifest headers of the bundles on a class path. The build generates it, because a merged jar keeps
 * only one manifest. The index has the format of a manifest, with one section per bundle.
 */
public final class BundleIndex {
    /** The name of the index on the class path. */
    public static final String RESOURCE = "META-INF/carousel-bundles.MF";

    private static final String START_LEVEL = "Carousel-Start-Level";
    private static final String MARKER = "Carousel-Sign";
    private static final String SERVICE_COMPONENT = "Service-Component";

    /** Matches {@code uses} directives. They are long and only affect imports, so the index omits them. */
    private static final String USES = ";uses:=\"[^\"]*\"";

    /**
     * The headers that describe what a bundle provides. Requirements, including native code, are omitted: the class
     * path satisfies them, and resolving them would only slow the start.
     */
    private static final List<String> HEADERS = List.of(
            "Bundle-ManifestVersion",
            "Bundle-SymbolicName",
            "Bundle-Version",
            "Bundle-Activator",
            "Bundle-ActivationPolicy",
            "Export-Package",
            "Provide-Capability",
            SERVICE_COMPONENT);

    /** The jars that are not installed as bundles: the framework, and those used directly from the class path. */
    private static final Set<String> EXCLUDED = Set.of(
            "org.apache.felix.framework",
            "slf4j.api",
            "carousel.framework",
            "carousel.logging",
            "carousel.text",
            "carousel.tls");

    /**
     * One bundle in the index.
     *
     * @param startLevel the OSGi start level, 1 or higher
     * @param marker a resource whose presence shows that the bundle's classes are on the class path
     * @param headers the bundle's manifest headers
     */
    public record Entry(String symbolicName, int startLevel, String marker, Map<String, String> headers) {
        /** Returns the paths of the bundle's component descriptors. */
        public List<String> components() {
            String names = headers.getOrDefault(SERVICE_COMPONENT, "");
            return Arrays.stream(names.split(",", -1))
                    .map(String::strip)
                    .filter(name -> !name.isEmpty())
                    .toList();
        }
    }

    private BundleIndex() {}

    /**
     * Returns the indexed bundles that are present on a class path.
     *
     * @throws IOException if the class path has no index
     */
    public static List<Entry> read(ClassLoader classPath) throws IOException {
        Manifest manifest;
        try (InputStream in = classPath.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IOException(
                        "The class path lacks " + RESOURCE + "; add the complete carousel.runtime jar to it");
            }
            manifest = new Manifest(in);
        }
        List<Entry> entries = new ArrayList<>();
        new TreeMap<>(manifest.getEntries()).forEach((name, attributes) -> {
            Map<String, String> headers = new HashMap<>();
            for (String header : HEADERS) {
                String value = attributes.getValue(header);
                if (value != null) {
                    headers.put(header, value);
                }
            }
            String marker = attributes.getValue(MARKER);
            if (classPath.getResource(marker) != null) {
                entries.add(new Entry(name, Integer.parseInt(attributes.getValue(START_LEVEL)), marker, headers));
            }
        });
        return entries;
    }

    /**
     * Writes an index. Called by the build.
     *
     * @param arguments the output file, a properties file with start levels by symbolic name, and a class path
     */
    public static void main(String[] arguments) throws IOException {
        Properties levels = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(arguments[1]))) {
            levels.load(reader);
        }
        Manifest index = new Manifest();
        index.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        for (String element : arguments[2].split(File.pathSeparator, -1)) {
            if (element.endsWith(".jar")) {
                try (JarFile jar = new JarFile(element)) {
                    add(index, jar, levels);
                }
            }
        }
        Path file = Path.of(arguments[0]);
        Files.createDirectories(file.toAbsolutePath().getParent());
        try (OutputStream out = Files.newOutputStream(file)) {
            index.write(out);
        }
    }

    private static void add(Manifest index, JarFile jar, Properties levels) throws IOException {
        Manifest manifest = jar.getManifest();
        Attributes all = manifest == null ? new Attributes() : manifest.getMainAttributes();
        String name = all.getValue("Bundle-SymbolicName");
        if (name == null || all.getValue("Fragment-Host") != null) {
            return;
        }
        String symbolicName = name.split(";", 2)[0].strip();
        if (EXCLUDED.contains(symbolicName)) {
            return;
        }
        Attributes kept = new Attributes();
        for (String header : HEADERS) {
            String value = all.getValue(header);
            if (value != null) {
                kept.putValue(header, value.replaceAll(USES, ""));
            }
        }
        kept.putValue(START_LEVEL, levels.getProperty(symbolicName, levels.getProperty("default")));
        kept.putValue(MARKER, marker(jar));
        index.getEntries().put(symbolicName, kept);
    }

    /**
     * Returns a class whose presence identifies the bundle. Skips classes such as module-info that also occur in other
     * jars.
     */
    private static String marker(JarFile jar) throws IOException {
        return jar.stream()
                .map(JarEntry::getName)
                .filter(name ->
                        name.endsWith(".class") && !name.startsWith("META-INF/") && !name.endsWith("-info.class"))
                // Several bundles embed these packages.
                .filter(name -> !name.startsWith("carousel/common/"))
                .filter(name -> !name.startsWith("carousel/text/") && !name.startsWith("carousel/compression/message/"))
                .sorted()
                .findFirst()
                .orElseThrow(() -> new IOException(jar.getName() + " is a bundle without a class"));
    }
}
