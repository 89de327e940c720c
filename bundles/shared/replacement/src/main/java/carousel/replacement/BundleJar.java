package carousel.replacement;

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipOutputStream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

/** A private copy of a bundle's jar, whose entries are all intact. Closing it deletes the copy. */
public final class BundleJar implements AutoCloseable {
    private final Path file;
    private final Map<String, Long> checksums = new HashMap<>();
    private final Attributes headers;
    private final String name;
    private final Version version;

    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private BundleJar(Path file) throws IOException {
        this.file = file;
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (!entry.isDirectory()) {
                    checksums.put(entry.getName(), verifiedChecksum(jar, entry));
                }
            }
            Manifest manifest = jar.getManifest();
            if (manifest == null) {
                throw new IOException("it has no manifest");
            }
            headers = manifest.getMainAttributes();
            name = header(Constants.BUNDLE_SYMBOLICNAME).replaceFirst(";.*", "").strip();
            version = Version.parseVersion(header(Constants.BUNDLE_VERSION));
        } catch (ZipException | EOFException e) {
            throw new IOException("it is not a jar (" + e.getMessage() + ")");
        } catch (IllegalArgumentException e) {
            throw new IOException("it is not a valid bundle (" + e.getMessage() + ")");
        }
        if (name.isEmpty()) {
            throw new IOException("its manifest has no Bundle-SymbolicName, so it is not a bundle");
        }
    }

    private static long verifiedChecksum(JarFile jar, JarEntry entry) throws IOException {
        try (CheckedInputStream content = new CheckedInputStream(jar.getInputStream(entry), new CRC32())) {
            content.transferTo(OutputStream.nullOutputStream());
            if (content.getChecksum().getValue() != entry.getCrc()) {
                throw new ZipException(entry.getName() + " is damaged");
            }
            return entry.getCrc();
        }
    }

    static BundleJar read(Path directory, InputStream content) throws IOException {
        return create(directory, content::transferTo);
    }

    /** Packs a bundle that is a directory. */
    static BundleJar pack(Path directory, Path unpacked) throws IOException {
        return create(directory, out -> {
            try (ZipOutputStream zip = new ZipOutputStream(out);
                    Stream<Path> paths = Files.walk(unpacked, FileVisitOption.FOLLOW_LINKS)) {
                for (Path file : paths.filter(Files::isRegularFile).toList()) {
                    zip.putNextEntry(new ZipEntry(unpacked.relativize(file).toString()));
                    Files.copy(file, zip);
                }
            } catch (UncheckedIOException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }

    /** Copies the content that a bundle runs, because the file from which it came may have been overwritten. */
    static BundleJar of(Path directory, Bundle bundle) throws IOException {
        return create(directory, out -> {
            try (ZipOutputStream zip = new ZipOutputStream(out)) {
                zip.setLevel(Deflater.BEST_SPEED);
                copyEntries(bundle, "/", zip);
            }
        });
    }

    private static void copyEntries(Bundle bundle, String parent, ZipOutputStream zip) throws IOException {
        Enumeration<String> paths = bundle.getEntryPaths(parent);
        while (paths != null && paths.hasMoreElements()) {
            String path = paths.nextElement();
            zip.putNextEntry(new ZipEntry(path));
            if (path.endsWith("/")) {
                copyEntries(bundle, path, zip);
            } else {
                try (InputStream content = bundle.getEntry(path).openStream()) {
                    content.transferTo(zip);
                }
            }
        }
    }

    static boolean isContentOf(Bundle bundle, Path file) throws IOException {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            List<JarEntry> entries =
                    jar.stream().filter(entry -> !entry.isDirectory()).toList();
            for (JarEntry entry : entries) {
                URL installed = bundle.getEntry(entry.getName());
                if (installed == null) {
                    return false;
                }
                try (InputStream actual = installed.openStream();
                        InputStream expected = jar.getInputStream(entry)) {
                    if (!Arrays.equals(actual.readAllBytes(), expected.readAllBytes())) {
                        return false;
                    }
                }
            }
            return entries.size() == countFiles(bundle, "/");
        }
    }

    private static int countFiles(Bundle bundle, String parent) {
        int count = 0;
        Enumeration<String> paths = bundle.getEntryPaths(parent);
        while (paths != null && paths.hasMoreElements()) {
            String path = paths.nextElement();
            count += path.endsWith("/") ? countFiles(bundle, path) : 1;
        }
        return count;
    }

    private static BundleJar create(Path directory, Content content) throws IOException {
        Path file = Files.createTempFile(directory, "bundle", ".jar");
        try {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
                content.writeTo(out);
            }
            return new BundleJar(file);
        } catch (IOException | RuntimeException e) {
            Files.delete(file);
            throw e;
        }
    }

    public Path file() {
        return file;
    }

    public String name() {
        return name;
    }

    public Version version() {
        return version;
    }

    /** Returns a header of the manifest, or an empty string. */
    public String header(String key) {
        return Objects.requireNonNullElse(headers.getValue(key), "");
    }

    /** Returns whether the bundle runs no code by itself, because it has neither an activator nor components. */
    public boolean isLibrary() {
        return header(Constants.BUNDLE_ACTIVATOR).isEmpty()
                && header(Components.HEADER).isEmpty();
    }

    boolean hasContentOf(BundleJar other) {
        return checksums.equals(other.checksums);
    }

    @Override
    public void close() {
        // The next start of the node clears the directory anyway.
        var _ = file.toFile().delete();
    }
}
