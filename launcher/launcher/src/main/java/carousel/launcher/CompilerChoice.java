package carousel.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node needs the JVM's optimising compiler (C2). A node without it needs far less CPU time in its
 * first hours, but computes slowly in Java: only C2 uses the CPU's AES and SHA instructions.
 *
 * <p>A JVM cannot enable C2 later, so {@code carousel-node} runs this class in a JVM of its own before the node's. It
 * avoids lambdas and logging, which would double the cost of that.
 */
public final class CompilerChoice {
    private static final String LIBCRYPTO = "libcrypto.so.3";

    /** The words in corosync.conf for features that process their data in Java. */
    private static final List<String> DEMANDING_WORDS = List.of("tls", "satellites", "maglev", "lzo2", "lzma", "bzip2");

    /** How the file names of the bundles in Carousel's own distributions begin. */
    private static final List<String> KNOWN_BUNDLES = List.of(
            "carousel.",
            "org.apache.felix.",
            "org.osgi.",
            "netty-",
            "jna-",
            "lz4-java-",
            "xz-",
            "zstd-jni-",
            "gson-",
            "jsr305-",
            "prometheus-metrics-");

    private static final List<String> DEMANDING_BUNDLES =
            List.of("carousel.satellite-", "carousel.sample.", "carousel.itest.");

    private final NodeSettings settings;

    CompilerChoice(NodeSettings settings) {
        this.settings = settings;
    }

    /** Prints {@code quick} or {@code optimising}, for the arguments of {@code carousel-node}. */
    public static void main(String[] arguments) throws IOException, NodeArguments.UsageException {
        Path home = Path.of(System.getProperty("carousel.home"));
        CompilerChoice choice = new CompilerChoice(NodeSettings.of(home, NodeArguments.parse(arguments)));
        boolean isQuick = choice.reasonToOptimise() == null && choice.hasFastCrypto(libraryDirectories());
        System.out.println(isQuick ? "quick" : "optimising");
    }

    /** Returns what in the node's files needs the optimising compiler, as a clause, or null. Reads the disk. */
    @Nullable
    String reasonToOptimise() throws IOException {
        Path configuration = Objects.requireNonNullElse(
                settings.configuration(), settings.etc().resolve("corosync.conf"));
        if (settings.configuration() != null || Files.exists(configuration)) {
            Set<String> words = ConfigurationWords.read(configuration);
            for (String word : DEMANDING_WORDS) {
                if (words.contains(word)) {
                    return "corosync.conf uses " + word;
                }
            }
        }
        for (String bundle : bundles()) {
            if (!beginsWithAny(bundle, KNOWN_BUNDLES) || beginsWithAny(bundle, DEMANDING_BUNDLES)) {
                return "the distribution has the bundle " + bundle;
            }
        }
        // File Install watches the settings directory too, and the administration service stores shared bundles.
        for (Path directory :
                List.of(settings.deploy(), settings.etc(), settings.state().resolve("administration"))) {
            for (String file : filesIn(directory)) {
                if (file.endsWith(".jar")) {
                    return "the bundle " + directory.resolve(file) + " is deployed";
                }
            }
        }
        return null;
    }

    /** Returns whether the distribution either cannot encrypt, or can load libcrypto from one of these directories. */
    boolean hasFastCrypto(List<Path> libraryDirectories) throws IOException {
        boolean canEncrypt = false;
        boolean hasProvider = false;
        for (String bundle : bundles()) {
            canEncrypt |= bundle.startsWith("carousel.crypto.");
            hasProvider |= bundle.startsWith("carousel.crypto.libcrypto-");
        }
        return hasProvider ? canLoadLibcrypto(libraryDirectories) : !canEncrypt;
    }

    /** Tries only the first library, as the dynamic linker does. */
    private static boolean canLoadLibcrypto(List<Path> directories) {
        for (Path directory : directories) {
            Path library = directory.resolve(LIBCRYPTO).toAbsolutePath();
            if (Files.exists(library)) {
                try {
                    System.load(library.toString());
                    return true;
                } catch (UnsatisfiedLinkError e) {
                    return false; // The provider logs the cause.
                }
            }
        }
        return false;
    }

    /** Returns LD_LIBRARY_PATH, and the directory of the C library, which is also that of the system's libcrypto. */
    private static List<Path> libraryDirectories() throws IOException {
        List<Path> directories = new ArrayList<>();
        for (String directory :
                System.getenv().getOrDefault("LD_LIBRARY_PATH", "").split(":", 0)) {
            if (!directory.isEmpty()) {
                directories.add(Path.of(directory));
            }
        }
        for (String mapping : Files.readAllLines(Path.of("/proc/self/maps"))) {
            int name = Math.max(mapping.lastIndexOf("/libc.so"), mapping.lastIndexOf("/libc-"));
            if (name > 0) {
                directories.add(Path.of(mapping.substring(mapping.indexOf('/'), name + 1)));
                break;
            }
        }
        return directories;
    }

    private List<String> bundles() throws IOException {
        Path directory = settings.home().resolve("bundles");
        Path list = directory.resolve("LIST");
        return Files.exists(list) ? Files.readAllLines(list) : filesIn(directory);
    }

    private static List<String> filesIn(Path directory) {
        return List.of(Objects.requireNonNullElse(new File(directory.toString()).list(), new String[0]));
    }

    private static boolean beginsWithAny(String name, List<String> prefixes) {
        for (String prefix : prefixes) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
