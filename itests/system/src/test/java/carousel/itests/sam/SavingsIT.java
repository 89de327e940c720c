package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.SingleNodeCluster;
import carousel.itests.fixture.Soak;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the savings sample with 32 supervised applications. It runs alone, because so many starting JVMs would delay the
 * tokens of other tests.
 */
@Alone
@Soak.Console
class SavingsIT {
    private static final int MEMBERS = 32;

    /** Each instance does ten operations and leaves 15 pennies. */
    private static final int OPERATIONS = 10;

    private static final int PENNIES = 15;

    @TempDir
    Path directory;

    private NodeProcess node;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        Optional<String> missing = CorosyncCluster.missingLibraries();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        node = SingleNodeCluster.start(directory, "");
        Path client = ClientLibrary.copyTo(directory);
        String classPath = Stream.of(
                        directory.resolve("home/samples/savings.jar"),
                        NamespaceRing.jar("carousel.api"),
                        NamespaceRing.jar("jna"))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        ProgramRun compiled = ProgramRun.of(
                directory,
                List.of(
                        Path.of(System.getProperty("java.home"), "bin/javac").toString(),
                        "-cp",
                        classPath + File.pathSeparator + client,
                        "-d",
                        directory.toString(),
                        Path.of(System.getProperty("native.dir"), "SavingsPeer.java")
                                .toString()));
        assertEquals(new ProgramRun(0, "", ""), compiled);
        SingleNodeCluster.configure(
                directory,
                members()
                        .mapToObj(number ->
                                """
                                	application {
                                		name: member%d
                                		class: carousel.sample.savings.internal.SavingsPeer
                                		arguments: %d
                                		class_path: %s
                                		java_options: -Xshare:auto -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx32m -Djna.tmpdir=%s
                                		health: heartbeat
                                		interval: 5000
                                	}
                                """.formatted(number, number, directory + File.pathSeparator + classPath, directory))
                        .collect(Collectors.joining("", "sam {\n", "}\n")));
        node.shell("carousel:reload");
    }

    @AfterEach
    void end() throws InterruptedException {
        if (node != null) {
            node.stop(); // and all of its members, which write to the folder
        }
    }

    private static IntStream members() {
        return IntStream.rangeClosed(1, MEMBERS);
    }

    /** Returns each member's last output, once this many instances have finished and one member has been restarted. */
    private void awaitAccount(int instances, int restarted) throws InterruptedException {
        String account = " synchronised=true members=%d operations=%d balance=%d"
                .formatted(MEMBERS, OPERATIONS * instances, PENNIES * instances);
        Await.untilAsserted(
                "all members know of " + instances + " instances",
                () -> assertEquals(
                        members()
                                .mapToObj(number -> "instance=" + (number == restarted ? 2 : 1) + account)
                                .toList(),
                        members().mapToObj(this::lastOutputLine).toList()));
    }

    private String lastOutputLine(int member) {
        try (Stream<String> lines = Files.lines(node.state().resolve("sam/member" + member + "/output.log"))) {
            return lines.reduce("", (before, line) -> line);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Test
    void hungMemberRestartsWithSameBalance() throws Exception {
        awaitAccount(MEMBERS, 0);
        long hanging = SamIT.applications(node).get("member7").processId();
        assertEquals(
                new ProgramRun(0, "", ""), ProgramRun.of(directory, List.of("kill", "-STOP", Long.toString(hanging))));
        awaitAccount(MEMBERS + 1, 7);
        String log = node.log();
        assertEquals(
                1,
                log.lines()
                        .filter(line -> line.contains("member7 (instance 1) passed no health check for 5000 ms."))
                        .count(),
                log);
    }
}
