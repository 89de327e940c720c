package carousel.launcher;

import carousel.text.value.Booleans;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of {@code carousel check} that runs with the JVM options of a node. It loads the native libraries without
 * which a node that serves C clients does not start.
 */
public final class HostCheck {
    private static final String SERVER_PROPERTY = "carousel.ipc.server";

    /** Each class has a static method {@code ensureAvailability}, which throws if its native code does not load. */
    private static final List<String> NATIVE_CLASSES =
            List.of("carousel.os.internal.NativeCheck", "io.netty.channel.epoll.Epoll");

    private HostCheck() {}

    /** Exits with 1 if a node cannot start. The arguments are the distribution, settings and state directories. */
    public static void main(String[] arguments) throws IOException {
        // carousel-check passes this on to the validators, whose JVM has other options.
        System.out.println("carousel.node.heap=" + Runtime.getRuntime().maxMemory());
        Path home = Path.of(arguments[0]);
        List<Path> bundles = bundles(home.resolve("bundles"));
        boolean hasServer =
                bundles.stream().anyMatch(jar -> jar.getFileName().toString().startsWith("carousel.ipc-"));
        if (!hasServer || !isServerEnabled(new SettingsFiles(home, Path.of(arguments[1])))) {
            return;
        }
        TemporaryDirectory.choose(Path.of(arguments[2]), home);
        List<String> problems = loadNativeCode(bundles);
        problems.forEach(System.err::println);
        System.exit(problems.isEmpty() ? 0 : 1);
    }

    /** Skips the jars that an upgrade in place has left behind. */
    private static List<Path> bundles(Path directory) throws IOException {
        Path list = directory.resolve("LIST");
        try (Stream<Path> files = Files.exists(list)
                ? Files.readAllLines(list).stream().map(directory::resolve)
                : Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
    }

    private static boolean isServerEnabled(SettingsFiles files) {
        String value = System.getProperty(SERVER_PROPERTY, "true");
        try {
            value = files.properties("framework.properties").getProperty(SERVER_PROPERTY, value);
        } catch (NodeFailure e) {
            // The check of the settings files reports a file that cannot be read.
        }
        return !Booleans.isOff(value);
    }

    private static List<String> loadNativeCode(List<Path> bundles) throws IOException {
        List<URL> jars = new ArrayList<>();
        for (Path bundle : bundles) {
            jars.add(bundle.toUri().toURL());
        }
        List<String> problems = new ArrayList<>();
        try (URLClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), HostCheck.class.getClassLoader())) {
            for (String name : NATIVE_CLASSES) {
                try {
                    loader.loadClass(name).getMethod("ensureAvailability").invoke(null);
                } catch (InvocationTargetException e) {
                    problems.add(describe(name, e.getTargetException()));
                } catch (ReflectiveOperationException | LinkageError e) {
                    problems.add(describe(name, e));
                }
            }
        }
        return problems;
    }

    private static String describe(String className, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return "The native code of " + (className.startsWith("io.netty") ? "Netty" : "JNA") + " does not load in Java "
                + Runtime.version().feature() + " for " + System.getProperty("os.arch") + ": "
                + cause.toString().lines().findFirst().orElse("");
    }
}
