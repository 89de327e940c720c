package carousel.launcher.resident;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the JVM able to start programs after the JDK has been updated.
 *
 * <p>The JVM starts every program through {@code lib/jspawnhelper}, which rejects a JVM of another version. This class
 * makes it use a private copy instead, which has no name and lives as long as the process.
 *
 * <p>If that is not possible, it selects the JDK's launch mechanism FORK, which needs no helper. That is only the second
 * choice, because the kernel blocks the event loop's page faults while it copies the page tables of the whole JVM.
 */
public final class SpawnHelper {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String MECHANISM = "jdk.lang.Process.launchMechanism";

    /**
     * The helper in use.
     *
     * @param copy keeps the copy's descriptor open
     * @param path the JDK's array with the helper's path, as a C string
     * @param originalPath the earlier contents of that array
     */
    @SuppressWarnings("ArrayRecordComponent") // The array is shared with the JDK on purpose.
    private record Pinned(InputStream copy, byte[] path, byte[] originalPath) {}

    private static volatile @Nullable Pinned pinned;

    private SpawnHelper() {}

    /**
     * Makes program starts independent of the JDK's files, unless the user has selected a launch mechanism. Call this
     * before the first program starts, and after {@code java.io.tmpdir} has been set to an executable directory.
     */
    public static void pin() {
        if (System.getProperty(MECHANISM) != null) {
            return;
        }
        try {
            pinCopy();
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            System.setProperty(MECHANISM, "FORK");
            LOGGER.info("Programs are started with fork, because the JDK's helper cannot be kept: {}", e.toString());
        }
    }

    private static void pinCopy() throws IOException, ReflectiveOperationException {
        if (!"allow".equals(System.getProperty("sun.misc.unsafe.memory.access"))) {
            throw new IOException("the JVM runs without --sun-misc-unsafe-memory-access=allow");
        }
        // The class reads the launch mechanism when it is initialised, so that must be the last step that can fail.
        Class<?> launcher = Class.forName("java.lang.ProcessImpl", false, null);
        Field field = launcher.getDeclaredField("helperpath");
        if (field.getType() != byte[].class) {
            throw new NoSuchFieldException(field.toString());
        }
        Class<?> type = Class.forName("sun.misc.Unsafe");
        Field instance = type.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Object unsafe = instance.get(null);
        Object base = type.getMethod("staticFieldBase", Field.class).invoke(unsafe, field);
        Object offset = type.getMethod("staticFieldOffset", Field.class).invoke(unsafe, field);

        Path file = Path.of(System.getProperty("java.io.tmpdir"), ".carousel-spawn-" + System.nanoTime());
        try {
            Files.copy(Path.of(System.getProperty("java.home"), "lib", "jspawnhelper"), file);
            if (!Files.isExecutable(file)) {
                throw new IOException(file + " is not executable");
            }
            InputStream copy = new FileInputStream(file.toFile());
            // No descriptor's path is longer than "/lib/jspawnhelper" plus the shortest directory of a JDK.
            byte[] name = (descriptorOf(file.toRealPath()) + "\0").getBytes(StandardCharsets.US_ASCII);
            Class.forName(launcher.getName(), true, null);
            byte[] path = (byte[])
                    type.getMethod("getObject", Object.class, long.class).invoke(unsafe, base, offset);
            pinned = new Pinned(copy, path, path.clone());
            System.arraycopy(name, 0, path, 0, name.length);
        } finally {
            file.toFile().delete();
        }
    }

    /** Returns the path in /proc/self/fd of an open file. A new process inherits it until it executes the helper. */
    private static Path descriptorOf(Path file) throws IOException {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                if (descriptor.toFile().getCanonicalFile().equals(file.toFile())) {
                    return descriptor;
                }
            }
        }
        throw new IOException("/proc/self/fd does not list " + file);
    }

    /** Starts a program as a test. Returns to the JDK's helper if the copy cannot run, for example under SELinux. */
    public static void verify() throws InterruptedException {
        Pinned helper = pinned;
        if (helper == null) {
            return;
        }
        String problem = problemOfStart();
        if (problem == null) {
            return;
        }
        byte[] copyPath = helper.path().clone();
        System.arraycopy(helper.originalPath(), 0, helper.path(), 0, copyPath.length);
        if (problemOfStart() != null) {
            System.arraycopy(copyPath, 0, helper.path(), 0, copyPath.length); // The copy was not the cause.
            return;
        }
        LOGGER.warn(
                "The copy of the JDK's jspawnhelper cannot run, so no program will start after an update of the JDK."
                        + " Add -D{}=FORK to CAROUSEL_OPTS. The error was: {}",
                MECHANISM,
                problem);
    }

    private static @Nullable String problemOfStart() throws InterruptedException {
        try {
            new ProcessBuilder("/bin/sh", "-c", ":")
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start()
                    .waitFor();
            return null;
        } catch (IOException | OutOfMemoryError e) {
            return e.toString();
        }
    }
}
