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
 * What the bundles of a class path say of themselves. It is written when Carousel is built, because a jar that was merged of many has one manifest
 * left. Its form is that of a manifest, with a section for each bundle.
 */
public final class BundleIndex {
    /** Where the class path has it. */
    public static final String RESOURCE = "META-INF/carousel-bundles.MF";

    private static final String START_LEVEL = "Carousel-Start-Level";
    private static final String SIGN = "Carousel-Sign";
    private static final String SERVICE_COMPONENT = "Service-Component";

    /** Most of a header's text; it constrains imports, which are left out. */
    private static final String USES = ";uses:=\"[^\"]*\"";

    /** What a bundle offers. What it needs, native code too, it finds on the class path: to resolve that would only delay the start. */
    private static final List<String> HEADERS = List.of(
            "Bundle-ManifestVersion",
            "Bundle-SymbolicName",
            "Bundle-Version",
            "Bundle-Activator",
            "Bundle-ActivationPolicy",
            "Export-Package",
            "Provide-Capability",
            SERVICE_COMPONENT);

    /** The framework itself, and what it hands on from the class path. */
    private static final Set<String> LEFT_OUT =
            Set.of("org.apache.felix.framework", "slf4j.api", "carousel.framework", "carousel.logging");

    /**
     * A bundle.
     *
     * @param startLevel when it starts, 1 or more
     * @param sign a resource that is there when the bundle's classes are
     * @param headers of its manifest
     */
    public record Entry(String symbolicName, int startLevel, String sign, Map<String, String> headers) {
        /** Names of the files that describe its components. */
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
     * The bundles that a class path has.
     *
     * @throws IOException when it has no index
     */
    public static List<Entry> read(ClassLoader classPath) throws IOException {
        Manifest manifest;
        try (InputStream in = classPath.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IOException("The class path lacks " + RESOURCE + ", expected the whole of carousel.embedded");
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
            String sign = attributes.getValue(SIGN);
            if (classPath.getResource(sign) != null) {
                entries.add(new Entry(name, Integer.parseInt(attributes.getValue(START_LEVEL)), sign, headers));
            }
        });
        return entries;
    }

    /**
     * Writes an index; called by the build.
     *
     * @param words the file to write, a file of start levels by symbolic name, a class path
     */
    public static void main(String[] words) throws IOException {
        Properties levels = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(words[1]))) {
            levels.load(reader);
        }
        Manifest index = new Manifest();
        index.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        for (String place : words[2].split(File.pathSeparator, -1)) {
            if (place.endsWith(".jar")) {
                try (JarFile jar = new JarFile(place)) {
                    add(index, jar, levels);
                }
            }
        }
        Path file = Path.of(words[0]);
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
        if (LEFT_OUT.contains(symbolicName)) {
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
        kept.putValue(SIGN, sign(jar));
        index.getEntries().put(symbolicName, kept);
    }

    /** The first class: one that others have, too, would tell of them. */
    private static String sign(JarFile jar) throws IOException {
        return jar.stream()
                .map(JarEntry::getName)
                .filter(name ->
                        name.endsWith(".class") && !name.startsWith("META-INF/") && !name.endsWith("-info.class"))
                .sorted()
                .findFirst()
                .orElseThrow(() -> new IOException(jar.getName() + " is a bundle without a class"));
    }
}
