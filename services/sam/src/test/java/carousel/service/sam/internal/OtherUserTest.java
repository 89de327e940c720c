package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.sam.ApplicationStatus.State;
import carousel.service.sam.internal.host.Account;
import carousel.service.sam.internal.host.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the keys {@code user} and {@code group} with real processes. Switching the user needs root. */
@Timeout(120)
class OtherUserTest {
    @TempDir
    Path directory;

    private RealSupervision node;

    @BeforeEach
    void start() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        node = new RealSupervision(directory);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void applicationAndHealthCommandRunAsTheUserWithoutPrivileges() throws Exception {
        assumeTrue(Account.isNodeRoot(), "needs root");
        node.configure(
                "command: sh -c '(id -un; id -gn; pwd; grep CapPrm /proc/self/status) >> /dev/stdout; exec sleep 600'",
                "health: command sh -c 'test $(id -un) = nobody'",
                "interval: 60000",
                "user: nobody",
                "group: daemon");
        node.await(() -> node.status().state() == State.RUNNING && node.output().size() == 4);
        assertEquals(List.of("nobody", "daemon", "/", "CapPrm:\t0000000000000000"), node.output());
    }

    @Test
    void environmentIsCleanAndKeepsConfiguredValuesLiteral() throws Exception {
        assumeTrue(Account.isNodeRoot(), "needs root");
        String value = "two 'words' ${HOME} \\n #";
        node.configure(
                "command: /usr/bin/env",
                "user: nobody",
                "recovery: quit",
                "environment.a.b: " + value,
                "environment.PATH: /nowhere");
        node.await(() -> node.status().state() == State.STOPPED);
        assertEquals(
                "CAROUSEL_SAM CAROUSEL_SAM_GUARD CAROUSEL_SAM_INSTANCE HOME LANG LOGNAME PATH SHELL USER a.b",
                node.output().stream()
                        .map(line -> line.split("=", 2)[0])
                        .sorted()
                        .collect(Collectors.joining(" ")));
        assertTrue(node.output().containsAll(List.of("a.b=" + value, "PATH=/nowhere", "USER=nobody")));
        try (Stream<Path> left = Files.list(directory.resolve("run"))) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void javaApplicationReachesItsSupervisorAlsoAfterAnUpdate() throws Exception {
        assumeTrue(Account.isNodeRoot(), "needs root");
        String classFile = ChildProgram.class.getName().replace('.', '/') + ".class";
        Path copy = directory.resolve("classes").resolve(classFile);
        Files.createDirectories(copy.resolveSibling(""));
        Files.copy(Path.of("target/test-classes", classFile), copy);
        node.configure(
                "class: " + ChildProgram.class.getName(),
                "class_path: " + directory.resolve("classes"),
                "java_options: -XX:TieredStopAtLevel=1 -XX:-UsePerfData",
                "arguments: check start tick",
                "health: heartbeat",
                "interval: 60000",
                "user: nobody");
        node.await(() -> node.output().contains("tick"));
        node.update();
        int ticks = node.output().size();
        node.await(() -> node.output().size() > ticks + 2);
        assertEquals(1, node.status().instance());
        Path socket = new LocalHost(directory.resolve("sam"), directory.resolve("run"))
                .runtimeDirectory("app")
                .resolve(".socket");
        assertEquals("nobody", Files.getOwner(socket).getName());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
    }

    @Test
    void doesNotStartWithAnUnknownUserOrGroup() throws Exception {
        for (String user : List.of("no-such-user", "4294967296")) {
            node.configure("command: true", "user: " + user);
            assertEquals(
                    "its user " + user + " does not exist on this node",
                    node.status().lastFailure());
        }
        node.configure("command: true", "user: root", "group: no-such-group");
        assertEquals(
                "its group no-such-group does not exist on this node",
                node.status().lastFailure());
        assertEquals(0, node.status().instance());
    }

    @Test
    void ordinaryNodeCannotSwitchTheUser() throws Exception {
        assumeFalse(Account.isNodeRoot(), "needs a user other than root");
        node.configure("command: true", "user: root");
        assertTrue(node.status().lastFailure().endsWith("requires a node that runs as root"));
    }

    @Test
    void rejectsSettingsThatWouldLeaveTheApplicationAsRoot() {
        for (String line : List.of("user: ", "User: nobody", "group: daemon", "user: -1", "user: nobody # web")) {
            assertThrows(IllegalArgumentException.class, () -> node.configure("command: true", line), line);
        }
    }
}
