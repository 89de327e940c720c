package carousel.itests.hotswap;

import carousel.itests.fixture.BundleVariant;
import carousel.itests.fixture.NamespaceRing;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** A mistake in a later version of one of the distribution's providers. */
enum ProviderFault {
    NONE(""),
    TRUNCATED("(?i)not a (jar|bundle)"),
    UNRESOLVED("does not resolve"),
    THROWS_AT_START("no settings"),
    LACKS_CLASS("NoClassDefFoundError"),
    WRONG_FORMAT("cannot read what the bundle|did not bring back link"),
    THROWS_LATER(""),
    BLOCKS_LATER("");

    /** A pattern for the reason with which a node rejects the jar; empty if it accepts it. */
    final String rejection;

    ProviderFault(String rejection) {
        this.rejection = rejection;
    }

    /** Returns the file whose existence makes the later faults of the jars in a directory occur. */
    static Path trigger(Path directory) {
        return directory.resolve("trigger");
    }

    /** Writes the jar. A transport is named after the last part of the symbolic name. */
    Path write(SwapPart part, String symbolicName, String version, Path directory) throws IOException {
        Path file = BundleVariant.of(
                NamespaceRing.jar(part.bundle()), symbolicName, version, directory.resolve("provider.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(file);
                InputStream code = FaultyProvider.class.getResourceAsStream("FaultyProvider.class")) {
            Path manifestFile = jar.getPath(JarFile.MANIFEST_NAME);
            Manifest manifest = new Manifest(new ByteArrayInputStream(Files.readAllBytes(manifestFile)));
            Attributes headers = manifest.getMainAttributes();
            String component = (String) headers.remove(new Attributes.Name("Service-Component"));
            headers.putValue("Provider-Class", component.replaceFirst("OSGI-INF/(.*)[.]xml", "$1"));
            headers.putValue("Bundle-Activator", FaultyProvider.class.getName());
            headers.putValue("Fault", name());
            headers.putValue("Fault-Trigger", trigger(directory).toString());
            headers.putValue("DynamicImport-Package", "org.osgi.framework");
            if (part == SwapPart.TRANSPORT) {
                headers.putValue(
                        "Provide-Capability", "carousel.transport;name=" + symbolicName.replaceFirst(".*[.]", ""));
            }
            if (this == UNRESOLVED) {
                headers.putValue("Require-Bundle", "com.example.absent");
            }
            try (OutputStream out = Files.newOutputStream(manifestFile)) {
                manifest.write(out);
            }
            Files.copy(
                    code,
                    Files.createDirectories(jar.getPath("carousel/itests/hotswap"))
                            .resolve("FaultyProvider.class"));
        }
        if (this == TRUNCATED) {
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
        }
        return file;
    }
}
