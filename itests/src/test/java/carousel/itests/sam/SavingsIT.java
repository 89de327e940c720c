package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.LoneNode;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.RealCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The savings account of 32 programs that one node runs and watches. Alone: so many JVMs that start at once would make tokens of other rings late. */
@Alone
@Timeout(300)
class SavingsIT {
    private static final int MEMBERS = 32;

    /** Each instance does ten operations and leaves 15 pennies. */
    private static final int OPERATIONS = 10;

    private static final int PENNIES = 15;

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir
    Path folder;

    private NodeProcess node;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        Optional<String> missing = RealCluster.missingLibraries();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        node = LoneNode.start(folder, "");
        Path client = node.state().resolve("sam/.carousel-sam-client.jar");
        String classPath = Stream.of(
                        folder.resolve("home/samples/savings.jar"),
                        NamespaceRing.jar("carousel.api"),
                        NamespaceRing.jar("jna"))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        ProgramRun compiled = ProgramRun.of(
                folder,
                List.of(
                        Path.of(System.getProperty("java.home"), "bin/javac").toString(),
                        "-cp",
                        classPath + File.pathSeparator + client,
                        "-d",
                        folder.toString(),
                        Path.of(System.getProperty("native.dir"), "SavingsPeer.java")
                                .toString()));
        assertEquals(new ProgramRun(0, "", ""), compiled);
        LoneNode.configure(
                folder,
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
                                """.formatted(number, number, folder + File.pathSeparator + classPath, folder))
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

    /** What each member said last, when {@code instances} have worked for the account and one of them is the second of its member. */
    private void awaitAccount(int instances, int restarted) throws InterruptedException {
        String account = " synchronised=true members=%d operations=%d balance=%d"
                .formatted(MEMBERS, OPERATIONS * instances, PENNIES * instances);
        Await.untilHolds(
                "all members know of " + instances + " instances",
                PATIENCE,
                () -> assertEquals(
                        members()
                                .mapToObj(number -> "instance=" + (number == restarted ? 2 : 1) + account)
                                .toList(),
                        members().mapToObj(this::lastWord).toList()));
    }

    private String lastWord(int member) {
        try (Stream<String> lines = Files.lines(node.state().resolve("sam/member" + member + "/output.log"))) {
            return lines.reduce("", (before, line) -> line);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Test
    void memberThatHangsComesBackToTheSameBalance() throws Exception {
        awaitAccount(MEMBERS, 0);
        long hanging = SamIT.applications(node).get("member7").processId();
        assertEquals(
                new ProgramRun(0, "", ""), ProgramRun.of(folder, List.of("kill", "-STOP", Long.toString(hanging))));
        awaitAccount(MEMBERS + 1, 7);
        String log = node.log();
        assertEquals(
                1,
                log.lines()
                        .filter(line -> line.contains("member7 (instance 1) gave no sign of health for 5000 ms."))
                        .count(),
                log);
    }
}
