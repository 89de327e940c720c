package carousel.launcher;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the directory into which libraries unpack their native code. The directory must be writable, have free space
 * and allow execution. On a hardened host, {@code /tmp} often forbids execution.
 */
final class TemporaryDirectory {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String PROPERTY = "java.io.tmpdir";

    /**
     * The libraries' own properties for their temporary directory. Setting java.io.tmpdir is not enough: newer JDKs
     * ignore changes to it, and JNA prefers the home directory.
     */
    private static final List<String> LIBRARY_PROPERTIES =
            List.of("jna.tmpdir", "io.netty.native.workdir", "ZstdTempFolder");

    /** All native libraries together take less than 2 MiB. */
    private static final long MIN_FREE_BYTES = 2 << 20;

    private static final int PROBE_BYTES = 4096;

    private TemporaryDirectory() {}

    /** Points the temporary-directory properties to a usable directory. Call before any native library is loaded. */
    static void choose(Path state, Path home) {
        List<Path> candidates = new ArrayList<>(
                List.of(Path.of(System.getProperty(PROPERTY)), state, Path.of("/dev/shm"), Path.of("/run")));
        String runtime = System.getenv("XDG_RUNTIME_DIR");
        if (runtime != null && runtime.startsWith("/")) {
            candidates.add(Path.of(runtime));
        }
        candidates.addAll(List.of(Path.of("/var/tmp"), home, Path.of(System.getProperty("user.home"))));
        choose(candidates, TemporaryDirectory::problem, System.getProperties());
    }

    /**
     * Sets the properties to the first usable candidate. Keeps a property that the user has set for one library.
     *
     * @param problems returns why a directory is unusable, or null
     */
    static void choose(List<Path> candidates, Function<Path, @Nullable String> problems, Properties properties) {
        List<String> rejected = new ArrayList<>();
        for (Path candidate : candidates) {
            String problem = problems.apply(candidate);
            if (problem == null) {
                if (!rejected.isEmpty()) {
                    LOGGER.info("Temporary files go to {}, because {}", candidate, String.join("; ", rejected));
                }
                properties.setProperty(PROPERTY, candidate.toString());
                LIBRARY_PROPERTIES.forEach(name -> properties.putIfAbsent(name, candidate.toString()));
                return;
            }
            rejected.add(candidate + " " + problem);
        }
        LOGGER.warn(
                "Native libraries cannot be unpacked: {}. Name a writable directory that allows execution with"
                        + " CAROUSEL_OPTS=-Djava.io.tmpdir=DIRECTORY.",
                String.join("; ", rejected));
    }

    /** Returns why native code cannot be unpacked to a directory and run there, or null if it can. */
    static @Nullable String problem(Path directory) {
        // Avoid Files.createTempFile, which would make the JDK cache the old value of java.io.tmpdir.
        Path probe = directory.resolve(".carousel-" + ProcessHandle.current().pid() + "-" + System.nanoTime());
        try (FileChannel file = FileChannel.open(
                probe,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")))) {
            file.write(ByteBuffer.allocate(PROBE_BYTES));
            if (!Files.isExecutable(probe)) {
                return "is mounted noexec";
            }
            return hasFreeSpace(directory, MIN_FREE_BYTES) ? null : "is almost full";
        } catch (IOException e) {
            return "cannot be written (" + NodeFailure.reason(e).replace(probe.toString(), directory.toString()) + ")";
        } finally {
            probe.toFile().delete();
        }
    }

    /** Returns whether the file system has this much free space. One without a size limit reports a size of zero. */
    static boolean hasFreeSpace(Path directory, long sizeBytes) {
        return directory.toFile().getUsableSpace() >= sizeBytes
                || directory.toFile().getTotalSpace() == 0;
    }
}
