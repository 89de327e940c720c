package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.configuration.ReloadRing;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.Deployment;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the workspaces of {@code ./carousel new-provider} build offline and that their bundles run. */
class NewProviderIT {
    private static final Path CAROUSEL = Path.of(System.getProperty("carousel.program"));
    private static final Path API = Path.of(System.getProperty("api.jar"));

    /** Neither Maven nor the JVM of its tests runs long enough for the optimising compiler to pay off. */
    private static final String SHORT_BUILD = "-XX:TieredStopAtLevel=1 -DargLine=-XX:TieredStopAtLevel=1";

    @TempDir
    static Path directory;

    private static NodeProcess node;

    private record Run(int status, String output) {}

    @BeforeAll
    static void startNode() throws IOException, InterruptedException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(path -> Files.isExecutable(Path.of(path, "mvn"))),
                "skipped: Maven is not in the PATH");
        node = new NodeProcess(Path.of(System.getProperty("minimal.dir")), directory.resolve("node"), List.of());
    }

    @AfterAll
    static void stopNode() throws InterruptedException {
        if (node != null) {
            node.close();
        }
    }

    private static Run run(Path directory, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MAVEN_OPTS", System.getenv().getOrDefault("MAVEN_OPTS", "") + " " + SHORT_BUILD);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }

    private static Run newProvider(String... arguments) throws IOException, InterruptedException {
        Stream<String> command = Stream.concat(Stream.of(CAROUSEL.toString(), "new-provider"), Stream.of(arguments));
        return run(
                directory,
                Stream.concat(command, Stream.of("--api", API.toString())).toArray(String[]::new));
    }

    /** The generated provider has the highest ranking, so the node prefers it to a built-in one of the same model. */
    @ParameterizedTest
    @CsvSource({
        "transport,   quick-net, quick-net, QuickNetTransport",
        "service,     counter,   counter,   CounterService",
        "crypto,      own,       nss,       OwnCrypto",
        "compression, own,       zlib,      OwnCompression"
    })
    void workspaceBuildsAndItsBundleRuns(String kind, String name, String offered, String type) throws Exception {
        Path workspace = directory.resolve(kind);
        Run written = newProvider(kind, name, workspace.toString());
        assertEquals(0, written.status(), written.output());
        assertTrue(written.output().contains(type + ".java"), written.output());

        Run built = run(workspace, "mvn", "-o", "-q", "-B", "package");
        assertEquals(0, built.status(), built.output());
        Path tests = workspace.resolve("target/surefire-reports");
        try (Stream<Path> reports = Files.list(tests)) {
            assertTrue(reports.anyMatch(report -> report.toString().endsWith(type + "Test.txt")), "the test was run");
        }

        String bundle = "example." + kind + "." + name;
        Deployment.drop(node, workspace.resolve("target/" + bundle + "-0.1.0-SNAPSHOT.jar"));
        Await.until("the node has the bundle " + bundle, () -> {
            String text = node.shell("carousel:providers");
            if (text.lines().noneMatch(line -> line.matches(kind + " +" + offered + " .*" + bundle + " .*"))) {
                throw new IllegalStateException(text);
            }
            return true;
        });
        if (kind.equals("service")) {
            Await.until("the service counts", () -> {
                node.shell("counter:add 5");
                return Long.parseLong(node.shell("counter:total")) >= 5;
            });
        } else {
            // The node has one member, and neither encrypts nor compresses.
            String reason = kind.equals("crypto")
                    ? "encryption is off"
                    : kind.equals("transport") ? "no link" : "knet_compression_model";
            // The bundle is listed before its component has registered the provider.
            Await.untilAsserted("the node says why the provider is unused", () -> {
                String text = node.shell("carousel:providers");
                assertTrue(text.contains(kind + " " + offered + " of " + bundle + ": " + reason), text);
            });
        }
    }

    @Test
    @Soak.Hotswap
    void generatedTransportCarriesARing() throws Exception {
        Optional<String> missing = NamespaceRing.missing(0);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path workspace = directory.resolve("own");
        assertEquals(0, newProvider("transport", "own", workspace.toString()).status());
        Run built = run(workspace, "mvn", "-o", "-q", "-B", "package", "-Dmaven.test.skip=true");
        assertEquals(0, built.status(), built.output());
        Path jar = workspace.resolve("target/example.transport.own-0.1.0-SNAPSHOT.jar");

        ReloadRing reload = new ReloadRing(Files.createDirectory(directory.resolve("ring")), 0, 2, "--links", "2");
        try {
            NodeProcess first = reload.ring().node(1);
            moveToOwnTransport(reload, jar);
            // The interfaces have an MTU of 1,500 bytes. With IP fragmentation, the node would find a much larger one.
            awaitOutput(first, "links", "own .* connected .* 1446 ");
            awaitOutput(first, "providers", "transport +own .* in use");

            reload.underLoad(2, 2, () -> first.shell("bundle:update example.transport.own"));
            String swap = "transport: Using own from the bundle example.transport.own 0.1.0.SNAPSHOT";
            Await.untilAsserted("the log names the bundle again", () -> {
                String log = reload.ring().logFile(1);
                assertEquals(2, log.lines().filter(line -> line.contains(swap)).count(), log);
            });

            first.shell("bundle:stop example.transport.own");
            Await.untilAsserted("doctor names the cause", () -> {
                String text = Doctor.text(first);
                assertTrue(text.contains("No bundle provides the transport own"), text);
                assertTrue(text.contains("Restore the missing provider") && !text.contains("firewall"), text);
            });
        } finally {
            reload.close();
        }
    }

    /** Replaces both UDP links by one link with the generated transport. */
    private static void moveToOwnTransport(ReloadRing reload, Path jar) throws Exception {
        NodeProcess first = reload.ring().node(1);
        for (int id = 1; id <= 2; id++) {
            Deployment.drop(reload.ring().node(id), jar);
            Deployment.awaitProvider(reload.ring().node(id), "transport", "own");
        }
        // A link cannot change its transport, so link 2 gets the addresses of link 1, with the next port.
        reload.edit(text -> text.replace("ring1_addr", "ring2_addr")
                .replaceFirst("totem \\{\n", "$0interface {\nlinknumber: 2\nknet_transport: own\n}\n"));
        first.shell("reload");
        for (int id = 1; id <= 2; id++) {
            awaitOutput(reload.ring().node(id), "links", "own .* connected ");
        }
        reload.edit(text -> text.replaceAll("ring0_addr:.*", ""));
        reload.underLoad(1, 1, () -> first.shell("reload"));
    }

    private static void awaitOutput(NodeProcess member, String command, String pattern) throws InterruptedException {
        Await.untilAsserted(command + " prints " + pattern, () -> {
            String text = member.shell(command);
            assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
        });
    }

    @Essential
    @Test
    @Tag("long")
    void applicationTemplateSendsAndReceives() throws Exception {
        Path workspace = directory.resolve("chat");
        Run written = newProvider("application", "chat", workspace.toString());
        assertEquals(0, written.status(), written.output());
        Run built = run(workspace, "mvn", "-o", "-q", "-B", "package");
        assertEquals(0, built.status(), built.output());
        Deployment.drop(node, workspace.resolve("target/example.application.chat-0.1.0-SNAPSHOT.jar"));
        Await.until("the node receives its own message", () -> {
            node.shell("chat:send hello");
            return node.shell("chat:received").contains("1: hello");
        });
    }

    @Test
    void usesUniqueApiVersionAndConvertsOldWorkspace() throws Exception {
        Path workspace = directory.resolve("converted");
        assertEquals(0, newProvider("service", "old", workspace.toString()).status());
        Path pom = workspace.resolve("pom.xml");
        Path versions = workspace.resolve("lib/carousel/carousel.api");
        String version = onlyEntry(versions);
        assertTrue(version.matches("[0-9.]+-workspace-[0-9a-f]{12}"), version);
        String current = Files.readString(pom);
        assertTrue(current.contains("<artifactId>carousel.api</artifactId><version>" + version + "<"), current);

        // Workspaces of 0.1.0 and 0.2.0 used the coordinates of the installed artifact.
        Files.writeString(pom, current.replace(version, "${carousel.version}"));
        Files.move(versions.resolve(version), versions.resolve("0.1.0-SNAPSHOT"));
        Run updated = newProvider("api", workspace.toString());
        assertEquals(0, updated.status(), updated.output());
        assertEquals(current, Files.readString(pom));
        assertEquals(version, onlyEntry(versions));
    }

    private static String onlyEntry(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> all = entries.toList();
            assertEquals(1, all.size(), all::toString);
            return all.get(0).getFileName().toString();
        }
    }

    @Test
    void rejectsInvalidArgumentsWithoutWriting() throws Exception {
        assertEquals(2, newProvider("transport").status());
        assertEquals(2, newProvider("transport", "Loud").status());
        assertEquals(2, newProvider("sorcery", "x").status());
        Path taken = Files.createDirectories(directory.resolve("taken"));
        Run rejected = newProvider("transport", "x", taken.toString());
        assertEquals(1, rejected.status());
        assertTrue(rejected.output().contains("already exists"), rejected.output());
        try (Stream<Path> files = Files.list(taken)) {
            assertEquals(0, files.count());
        }
    }
}
