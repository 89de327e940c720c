package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Denies the first start of every thread, one place at a time, which a real task limit cannot do. The script {@code
 * thread-starts} has the scenarios and their assertions. This class checks that they reach every thread that the
 * product's sources name.
 */
@Soak.Endurance
class ThreadStartsIT {
    private static final int TIMEOUT_SECONDS = 600;
    private static final Path NATIVE = Path.of(System.getProperty("native.dir"));
    private static final List<String> SOURCES =
            List.of("bundles", "services", "transports", "launcher/standalone", "launcher/embedded");

    /** This library runs in an application. */
    private static final String SAM_CLIENT = "services/sam-client";

    private static final Pattern STARTS_THREAD = Pattern.compile(
            "ThreadPools\\.|DaemonThreads\\.|[tT]hread\\(|new Alarm\\(|SupervisorLoop\\(|THREAD_NAME =");
    private static final Pattern THREAD_NAME = Pattern.compile("\"((?:carousel|maglev)-[a-z-]+)\"");

    /** The threads of the shell's client, which is not a node. */
    private static final Set<String> CLIENT_THREADS = Set.of("carousel-keys", "carousel-tool-input", "carousel-check");

    /** The scenarios run without systemd. This is a pool of {@code ThreadPools}, which retries like all the others. */
    private static final String SYSTEMD_THREAD = "carousel-sam-units";

    @TempDir
    Path directory;

    @Test
    void everyDeniedThreadIsRetriedOrFailsOnlyItsRequest() throws Exception {
        Optional<String> missing = CorosyncCluster.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        buildAgent();
        for (String scenario : List.of("udpu", "tls", "web_servers", "services", "embedded")) {
            run(command(scenario));
        }
        List<String> guest = new ArrayList<>(List.of(NATIVE + "/sctp-kernel", "--mem", "1024", "--rw", "" + directory));
        guest.addAll(command("sctp"));
        run(guest);

        List<String> denied = Files.readAllLines(directory.resolve("all-denied"));
        Set<String> untested = namesInSources();
        assertTrue(untested.size() > 50, untested::toString);
        untested.removeAll(CLIENT_THREADS);
        untested.remove(SYSTEMD_THREAD);
        // A name that ends with a hyphen is completed at run time.
        untested.removeIf(name ->
                denied.stream().anyMatch(thread -> name.endsWith("-") ? thread.startsWith(name) : thread.equals(name)));
        assertEquals(Set.of(), untested, "no scenario starts these threads");
    }

    private void buildAgent() throws IOException, InterruptedException {
        String include = System.getProperty("java.home") + "/include";
        run(List.of(
                "cc",
                "-O2",
                "-Wall",
                "-shared",
                "-fPIC",
                "-I" + include,
                "-I" + include + "/linux",
                "-o",
                "threadfaults",
                NATIVE + "/threadfaults.c"));
    }

    private List<String> command(String scenario) throws Exception {
        Path classes = Path.of(ThreadStartsMember.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return List.of(
                "env",
                "FULL=" + System.getProperty("full.dir"),
                "SATELLITE=" + System.getProperty("satellite.dir"),
                "BUNDLE=" + System.getProperty("map.jar"),
                "CLASSPATH=" + System.getProperty("samples.jar") + File.pathSeparator + classes,
                "unshare",
                "--mount",
                "--net",
                "--pid",
                "--fork",
                "--kill-child",
                "--mount-proc",
                NATIVE + "/thread-starts",
                scenario,
                directory + "/threadfaults",
                directory.toString());
    }

    private void run(List<String> command) throws IOException, InterruptedException {
        ProgramRun run = ProgramRun.of(directory, command, TIMEOUT_SECONDS);
        assertEquals(0, run.status(), () -> command + ": " + run);
    }

    private static Set<String> namesInSources() throws IOException {
        Set<String> names = new TreeSet<>();
        for (String sources : SOURCES) {
            try (Stream<Path> files = Files.walk(NATIVE.resolve("../..").resolve(sources))) {
                for (Path file : files.filter(ThreadStartsIT::runsInNode).toList()) {
                    Stream.of(Files.readString(file).split(";", 0))
                            .filter(STARTS_THREAD.asPredicate())
                            .flatMap(statement -> THREAD_NAME.matcher(statement).results())
                            .forEach(name -> names.add(name.group(1)));
                }
            }
        }
        return names;
    }

    private static boolean runsInNode(Path file) {
        String path = file.toString();
        return path.endsWith(".java") && path.contains("/src/main/") && !path.contains(SAM_CLIENT);
    }
}
