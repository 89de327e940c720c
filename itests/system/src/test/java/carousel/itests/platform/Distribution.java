package carousel.itests.platform;

import carousel.itests.fixture.BundleVariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;

/** The jars of the distribution {@code full}. */
final class Distribution {
    static final Path DIRECTORY = Path.of(System.getProperty("full.dir"));

    private Distribution() {}

    private static List<Path> jars() throws IOException {
        return Files.readAllLines(DIRECTORY.resolve("bundles/LIST")).stream()
                .map(DIRECTORY.resolve("bundles")::resolve)
                .toList();
    }

    static Path jar(String bundle) throws IOException {
        return jars().stream()
                .filter(file -> file.getFileName().toString().startsWith(bundle + "-"))
                .findFirst()
                .orElseThrow(() -> new IOException("The distribution has no bundle " + bundle));
    }

    /** Returns the location with which the launcher installs a bundle. */
    static String location(String bundle) throws IOException {
        return "reference:" + jar(bundle).toUri();
    }

    /** Writes a bundle with another version to a directory. All versions have the same file name. */
    static Path copy(String bundle, String version, Path directory) throws IOException {
        return BundleVariant.of(jar(bundle), bundle, version, directory.resolve(bundle + ".jar"));
    }

    /** Returns the symbolic names of the bundles that declare a capability in a namespace. */
    static List<String> providers(String namespace) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : jars()) {
            try (JarFile jar = new JarFile(file.toFile())) {
                Attributes headers = jar.getManifest().getMainAttributes();
                if (String.valueOf(headers.getValue("Provide-Capability")).contains(namespace + ";")) {
                    names.add(headers.getValue("Bundle-SymbolicName").replaceFirst(";.*", ""));
                }
            }
        }
        return names;
    }
}
