package carousel.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** Detects that the code of the JDK or of the distribution has been replaced or removed since the node started. */
final class InstalledFiles {
    private final Map<Path, Identity> atStart = new LinkedHashMap<>();

    /** Identifies one version of a file. The key is the device and the inode. */
    private static final class Identity {
        private final @Nullable Object key;
        private final long sizeBytes;
        private final FileTime modified;

        Identity(Path file) throws IOException {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            key = attributes.fileKey();
            sizeBytes = attributes.size();
            modified = attributes.lastModifiedTime();
        }

        boolean matches(Identity other) {
            return Objects.equals(key, other.key) && sizeBytes == other.sizeBytes && modified.equals(other.modified);
        }
    }

    private InstalledFiles(List<Path> files) {
        for (Path file : files) {
            try {
                atStart.put(file, new Identity(file));
            } catch (IOException e) {
                // This installation does not have the file.
            }
        }
    }

    /**
     * Registers a {@link Supplier} with the property {@code carousel.replaced}. It reads the disk, and returns a map from
     * {@code java} and {@code carousel} to a replaced file of that part, if there is one.
     */
    static void register(BundleContext context, Path home) {
        context.registerService(
                Supplier.class,
                watch(Path.of(System.getProperty("java.home")), home),
                FrameworkUtil.asDictionary(Map.of("carousel.replaced", true)));
    }

    static Supplier<Map<String, String>> watch(Path javaHome, Path home) {
        List<Path> java = new ArrayList<>();
        for (String name : List.of("release", "lib/modules", "lib/jspawnhelper", "lib/libjava.so")) {
            java.add(javaHome.resolve(name));
        }
        java.addAll(filesIn(javaHome.resolve("lib/server"), ".so"));
        List<Path> carousel = new ArrayList<>(filesIn(home.resolve("lib"), ".jar"));
        carousel.addAll(listedBundles(home.resolve("bundles")));
        Map<String, InstalledFiles> parts =
                Map.of("java", new InstalledFiles(java), "carousel", new InstalledFiles(carousel));
        return () -> {
            Map<String, String> replaced = new TreeMap<>();
            parts.forEach((part, files) -> {
                Path file = files.firstReplaced();
                if (file != null) {
                    replaced.put(part, file.toString());
                }
            });
            return replaced;
        };
    }

    /** A release that is unpacked over this one changes the list, and leaves the old jars in place. */
    private static List<Path> listedBundles(Path directory) {
        Path list = directory.resolve("LIST");
        try {
            List<Path> files = new ArrayList<>(List.of(list));
            Files.readAllLines(list).forEach(name -> files.add(directory.resolve(name)));
            return files;
        } catch (IOException e) {
            return filesIn(directory, ".jar"); // The distribution was assembled manually.
        }
    }

    private static List<Path> filesIn(Path directory, String suffix) {
        List<Path> files = new ArrayList<>();
        for (File file : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
            if (file.getName().endsWith(suffix)) {
                files.add(file.toPath());
            }
        }
        return files;
    }

    private @Nullable Path firstReplaced() {
        for (Map.Entry<Path, Identity> file : atStart.entrySet()) {
            try {
                if (!file.getValue().matches(new Identity(file.getKey()))) {
                    return file.getKey();
                }
            } catch (NoSuchFileException e) {
                return file.getKey();
            } catch (IOException e) {
                // A failing disk says nothing about the version.
            }
        }
        return null;
    }
}
