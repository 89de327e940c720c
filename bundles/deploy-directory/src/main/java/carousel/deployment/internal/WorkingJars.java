package carousel.deployment.internal;

import carousel.api.os.FileErrors;
import carousel.common.file.AtomicFiles;
import carousel.replacement.BundleJar;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last version of each deployed file that has worked, for a start after a failed update. Some faults show only
 * next to the old version or in a ring, so it also remembers which version has failed. A disk error is only logged.
 */
final class WorkingJars {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String COPY = ".jar";
    private static final String ATTEMPT = ".attempt";

    private final Path directory;

    WorkingJars(Path directory) {
        this.directory = directory;
    }

    Optional<Path> copyOf(File file) {
        return Optional.of(path(file, COPY)).filter(Files::isRegularFile);
    }

    /** Counts the file's present version as failed until it is kept or excused, because it may end the process. */
    void beginAttempt(File file) {
        try {
            Files.createDirectories(directory);
            AtomicFiles.writeDurable(
                    path(file, ATTEMPT), (stamp(file) + " " + checksum(file)).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            warn(e);
        }
    }

    boolean hasFailed(File file) {
        try {
            // The markers of release 0.8.0 have no checksum.
            String marker = Files.readString(path(file, ATTEMPT));
            return marker.equals(stamp(file)) || marker.equals(stamp(file) + " " + checksum(file));
        } catch (IOException e) {
            return false;
        }
    }

    void excuse(File file) {
        delete(path(file, ATTEMPT));
    }

    void keep(File file, BundleJar jar) {
        excuse(file);
        Path copy = path(file, COPY);
        try {
            if (!Files.exists(copy) || Files.mismatch(copy, jar.file()) != -1) {
                Files.createDirectories(directory);
                Files.deleteIfExists(copy);
                AtomicFiles.createPrivate(copy, out -> Files.copy(jar.file(), out));
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    void forget(File file) {
        excuse(file);
        delete(path(file, COPY));
    }

    /** Forgets all other files, which were deleted while the node was down. */
    void retain(Collection<File> files) {
        Set<Path> kept = new HashSet<>();
        files.forEach(file -> Collections.addAll(kept, path(file, COPY), path(file, ATTEMPT)));
        for (File entry : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
            if (!kept.contains(entry.toPath())) {
                delete(entry.toPath());
            }
        }
    }

    private void delete(Path path) {
        try {
            if (Files.exists(path)) {
                AtomicFiles.deleteDurable(path);
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    private static String stamp(File file) {
        return file.length() + " " + file.lastModified();
    }

    private static long checksum(File file) throws IOException {
        try (CheckedInputStream content = new CheckedInputStream(Files.newInputStream(file.toPath()), new CRC32C())) {
            content.transferTo(OutputStream.nullOutputStream());
            return content.getChecksum().getValue();
        }
    }

    private Path path(File file, String extension) {
        CRC32 parent = new CRC32();
        parent.update(String.valueOf(file.getParent()).getBytes(StandardCharsets.UTF_8));
        return directory.resolve(file.getName() + "-" + Long.toHexString(parent.getValue()) + extension);
    }

    private void warn(IOException failure) {
        LOGGER.warn(
                "Cannot write to {}, so a restart may not find the last working version of a deployed jar: {}",
                directory,
                FileErrors.reason(failure));
    }
}
