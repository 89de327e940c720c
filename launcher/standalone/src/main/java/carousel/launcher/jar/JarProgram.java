package carousel.launcher.jar;

import carousel.text.TextFile;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The main class of an executable jar. {@code java -jar NAME.jar -c corosync.conf} unpacks the distribution and does
 * the work of {@code bin/carousel-node} in the same process. The distribution is unpacked to {@code -Dcarousel.home},
 * by default a directory in the user's cache. In that case, the user's files are in the {@link UserDirectories}.
 */
public final class JarProgram {
    private static final int CANNOT_RUN = 1;
    private static final int MAX_OPTIONS_BYTES = 1 << 20;

    private JarProgram() {}

    /** Runs a node and exits with its status. */
    public static void main(String[] arguments) {
        try {
            PackedDistribution distribution = new PackedDistribution(ownJar());
            String chosen = System.getProperty("carousel.home");
            Path cache = xdgDirectory("XDG_CACHE_HOME", ".cache");
            Path home = chosen == null ? distribution.home(cache) : Path.of(chosen);
            distribution.unpack(home);
            List<String> completed = chosen == null
                    ? new UserDirectories(xdgDirectory("XDG_STATE_HOME", ".local/state"), cache)
                            .complete(List.of(arguments))
                    : List.of(arguments);
            System.setProperty("carousel.home", home.toString());
            String etc = UserDirectories.option(completed, "etc");
            // The user's optional override.
            Path options = (etc == null ? home.resolve("etc") : Path.of(etc)).resolve("jvm.options");
            TextFile.read(Files.exists(options) ? options : home.resolve("defaults/jvm.options"), MAX_OPTIONS_BYTES)
                    .lines()
                    .forEach(option -> setProperty(option.strip()));
            run(home, completed.toArray(String[]::new));
        } catch (IOException | URISyntaxException | ReflectiveOperationException e) {
            System.err.println("carousel: the distribution cannot be run: " + e.getMessage());
            System.exit(CANNOT_RUN);
        }
    }

    private static Path ownJar() throws URISyntaxException {
        return Path.of(JarProgram.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    }

    private static Path xdgDirectory(String variable, String defaultInHome) {
        String named = System.getenv(variable);
        Path base = named == null || named.isEmpty()
                ? Path.of(System.getProperty("user.home"), defaultInHome)
                : Path.of(named);
        return base.resolve("carousel");
    }

    /**
     * Applies a {@code -D} option. Other JVM options are ignored, because they take effect only on the command line.
     */
    static void setProperty(String option) {
        int equals = option.indexOf('=');
        if (option.startsWith("-D") && equals > 0) {
            String name = option.substring("-D".length(), equals);
            if (System.getProperty(name) == null || name.startsWith("user.")) {
                System.setProperty(name, option.substring(equals + 1));
            }
        }
    }

    private static void run(Path home, String[] arguments) throws IOException, ReflectiveOperationException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                jars.add(url(jar));
            }
        }
        // Never closed, because the node loads classes from it until the process exits.
        @SuppressWarnings("resource")
        ClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        try {
            loader.loadClass("carousel.launcher.Main")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) arguments);
        } catch (InvocationTargetException e) {
            throw new ReflectiveOperationException(String.valueOf(e.getCause()), e);
        }
    }

    private static URL url(Path jar) throws MalformedURLException {
        return jar.toUri().toURL();
    }
}
