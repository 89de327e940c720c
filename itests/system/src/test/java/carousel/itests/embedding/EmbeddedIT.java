package carousel.itests.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.TestLogs;
import carousel.itests.fixture.traffic.CpgPeer;
import carousel.itests.fixture.traffic.EmbeddedPeer;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests embedded nodes in applications that are packaged as one jar and need no distribution. */
class EmbeddedIT {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin/java").toString();

    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    /** The jar that maven-shade builds from {@code samples/java}. */
    private static final Path SAMPLES = Path.of(System.getProperty("samples.jar"));

    private static final int MESSAGES = 300;

    @TempDir
    Path directory;

    @BeforeEach
    void createKey() throws IOException {
        Files.write(directory.resolve("authkey"), new byte[128]);
    }

    private ProcessBuilder sample(int number, List<String> addresses) {
        List<String> command =
                new ArrayList<>(List.of(JAVA, QUICK_COMPILER, "-jar", SAMPLES.toString(), "data" + number, "authkey"));
        command.addAll(addresses);
        return new ProcessBuilder(command).directory(directory.toFile());
    }

    /** The applications share one machine, and each takes the next free address. */
    @Essential
    @Test
    @Tag("long")
    void threeApplicationsReceiveMessagesInSameOrder() throws Exception {
        List<String> addresses = List.of("127.41.0.1", "127.41.0.2", "127.41.0.3");
        List<Process> programs = new ArrayList<>();
        try {
            for (int i = 0; i < addresses.size(); i++) {
                programs.add(sample(i, addresses)
                        .redirectOutput(TestLogs.add(directory.resolve("output" + i)))
                        .redirectError(TestLogs.add(directory.resolve("errors" + i)))
                        .start());
            }
            List<String> first = null;
            for (int i = 0; i < programs.size(); i++) {
                Await.exit("the program", programs.get(i));
                assertEquals(0, programs.get(i).exitValue(), errors(i));
                assertFalse(errors(i).contains(" notice "), "a marker is printed as text: " + errors(i));
                List<String> output = Files.readAllLines(directory.resolve("output" + i));
                first = first == null ? output : first;
                assertEquals(first, output);
            }
            Set<String> expected = new TreeSet<>();
            addresses.forEach(address -> expected.add("hello from " + address));
            assertEquals(expected, new TreeSet<>(first));
            assertEquals(expected.size(), first.size());
        } finally {
            programs.forEach(Process::destroyForcibly);
        }
    }

    /** Spring Boot nests the dependency jars inside its own and loads them with a custom class loader. */
    @Test
    void springBootApplicationJoinsAndLeavesCleanly() throws Exception {
        Path log = directory.resolve("boot.log");
        Process boot = new ProcessBuilder(
                        JAVA,
                        QUICK_COMPILER,
                        "-jar",
                        System.getProperty("boot.jar"),
                        "--logging.level.carousel=debug",
                        "--carousel.members=127.42.0.1,127.42.0.2")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(TestLogs.add(log))
                .start();
        Process plain = sample(0, List.of("127.42.0.1", "127.42.0.2"))
                .redirectError(TestLogs.add(directory.resolve("errors0")))
                .start();
        try {
            Await.exit("the program", plain);
            assertEquals(0, plain.exitValue(), errors(0));
            List<String> greetings =
                    plain.inputReader(StandardCharsets.UTF_8).lines().toList();
            assertEquals(2, greetings.size());
            Await.untilAsserted(
                    "Spring's log has the same greetings", () -> assertEquals(greetings, found("hello from .*", log)));
            boot.destroy();
            Await.exit("the program", boot);
            List<String> milestones = List.of("runs on epoll", "Sent the goodbye message", "exiting normally");
            assertEquals(milestones, found(String.join("|", milestones), log), Files.readString(log));
        } finally {
            boot.destroyForcibly();
            plain.destroyForcibly();
        }
    }

    private static List<String> found(String pattern, Path log) throws Exception {
        return Pattern.compile(pattern)
                .matcher(Files.readString(log))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private String errors(int program) throws Exception {
        return Files.readString(directory.resolve("errors" + program));
    }

    /**
     * Uses encryption with the model nss, whose bundle an embedded node lacks. A bundle that is installed at run time
     * joins the group.
     */
    @Test
    void joinsRingOfCorosyncDaemons() throws Exception {
        Optional<String> missing = NamespaceRing.missing(2);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        CorosyncCluster cluster = new CorosyncCluster(
                "emb" + ProcessHandle.current().pid() % 10_000,
                "--nodes",
                "3",
                "--slots",
                "3",
                "--token",
                "1000",
                "--crypto",
                "aes256/sha256",
                "--crypto-model",
                "nss");
        try {
            Path program = CorosyncCluster.buildPeer(directory);
            GroupPeer own = new CpgPeer(cluster, 3, embeddedPeer(), "mixed", directory.resolve("own.log"));
            cluster.awaitMembers("1,2,3");
            GroupPeer real = new CpgPeer(cluster, 1, program, "mixed", directory.resolve("real.log"));
            own.awaitMembers(2);
            own.send(MESSAGES, 1, "1500,=70000");
            real.send(MESSAGES, 2, "1500,=70000");
            own.awaitCount(2 * MESSAGES);
            real.awaitCount(2 * MESSAGES);
            own.messages().assertSameAs(real.messages());
            own.close(); // Sends a signal, so the node leaves cleanly.
            cluster.awaitMembers("1,2");
            Await.until("the C client sees it leave", () -> {
                String last = Files.readAllLines(real.log()).stream()
                        .filter(line -> line.startsWith("C 1 "))
                        .reduce("", (before, line) -> line);
                return last.contains(" -3:");
            });
            real.close();
        } finally {
            cluster.close();
        }
    }

    /** Writes a script that runs an embedded node and takes the same arguments as {@code cpgpeer}. */
    private Path embeddedPeer() throws Exception {
        String classPath = SAMPLES
                + File.pathSeparator
                + Path.of(EmbeddedPeer.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI());
        Path script = directory.resolve("embeddedpeer");
        Files.writeString(
                script,
                "#!/bin/sh\nexec " + JAVA + " " + QUICK_COMPILER + " -cp " + classPath
                        + " carousel.itests.fixture.traffic.EmbeddedPeer"
                        + " /etc/corosync/corosync.conf node3 " + System.getProperty("load.jar") + " \"$@\"\n",
                StandardCharsets.UTF_8);
        assertTrue(script.toFile().setExecutable(true));
        return script;
    }
}
