package carousel.launcher.jar;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** A jar that contains a distribution in its directory {@code distribution}. */
final class PackedDistribution {
    private static final String PREFIX = "distribution/";
    private static final int DIGEST_CHARACTERS = 16;

    private final Path jar;

    PackedDistribution(Path jar) {
        this.jar = jar;
    }

    /** Returns the directory to unpack to. Its name includes the jar's digest, so each build gets its own. */
    Path home(Path cache) throws IOException {
        String name = jar.getFileName().toString();
        String plain = name.endsWith(".jar") ? name.substring(0, name.length() - ".jar".length()) : name;
        return cache.resolve(plain + "-" + digest().substring(0, DIGEST_CHARACTERS));
    }

    /**
     * Unpacks the distribution unless the directory exists. The directory appears atomically, even if two processes
     * unpack concurrently.
     *
     * @throws IOException if the directory belongs to another user or cannot be written
     */
    void unpack(Path home) throws IOException {
        if (Files.exists(home, LinkOption.NOFOLLOW_LINKS)) {
            requireOwnedByUser(home);
            return;
        }
        Path parent = home.toAbsolutePath().getParent();
        if (parent == null) {
            throw new IOException(home + " has no parent directory; set -Dcarousel.home to another directory");
        }
        Files.createDirectories(parent);
        // createTempDirectory makes the directory accessible only to its owner.
        Path work = Files.createTempDirectory(parent, ".unpacking");
        try {
            copyTo(work);
            Files.move(work, home, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            delete(work);
            if (!(e instanceof FileAlreadyExistsException) && !Files.isDirectory(home.resolve("lib"))) {
                throw e;
            }
            requireOwnedByUser(home); // Another process unpacked it first.
        }
    }

    private static void requireOwnedByUser(Path home) throws IOException {
        if (!isOwnedByUser(home)) {
            throw new IOException(home + " is not a directory owned by the current user");
        }
    }

    static boolean isOwnedByUser(Path home) throws IOException {
        return Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)
                && Files.getOwner(home, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(Path.of("/proc/self")));
    }

    private void copyTo(Path directory) throws IOException {
        try (JarFile opened = new JarFile(jar.toFile())) {
            for (JarEntry entry : opened.stream().toList()) {
                if (!entry.getName().startsWith(PREFIX)) {
                    continue;
                }
                Path target = directory
                        .resolve(entry.getName().substring(PREFIX.length()))
                        .normalize();
                if (!target.startsWith(directory)) {
                    throw new IOException(
                            jar + " has an entry that points outside the target directory: " + entry.getName());
                }
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                    continue;
                }
                Files.createDirectories(target.resolveSibling(""));
                try (InputStream content = opened.getInputStream(entry)) {
                    Files.copy(content, target);
                }
                if (entry.getName().startsWith(PREFIX + "bin/")) {
                    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwxr-xr-x"));
                }
            }
        }
        if (!Files.isDirectory(directory.resolve("lib"))) {
            throw new IOException(jar + " does not contain a distribution");
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> reversed = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : reversed) {
                Files.deleteIfExists(file);
            }
        }
    }

    private String digest() throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            return HexFormat.of().formatHex(digest.digest(Files.readAllBytes(jar)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e); // Every JDK provides SHA-256.
        }
    }
}
