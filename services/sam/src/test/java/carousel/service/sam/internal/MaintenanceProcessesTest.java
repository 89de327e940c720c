package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.maintenance.MaintenanceRequest.Action;
import carousel.api.sam.ApplicationStatus.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the maintenance modes do to the real processes of a singleton. */
@Timeout(120)
class MaintenanceProcessesTest {
    private static final String SINGLETON = "singleton: yes";

    @TempDir
    Path directory;

    private RealSupervision node;

    @BeforeEach
    void start() throws IOException {
        node = new RealSupervision(directory);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static String prints(String word) {
        return "command: sh -c 'echo " + word + "; exec sleep 600'";
    }

    private ProcessHandle awaitOutput(String... lines) throws Exception {
        node.await(() -> node.output().equals(List.of(lines)) && node.status().processId() != 0);
        return ProcessHandle.of(node.status().processId()).orElseThrow();
    }

    private void awaitWaitReason(String text) throws Exception {
        node.await(() -> String.valueOf(node.status().singleton()).contains(text));
    }

    @Test
    void disabledSingletonStaysStoppedAcrossAnUpdateAndARestart() throws Exception {
        node.configure(prints("up"), SINGLETON);
        ProcessHandle first = awaitOutput("up");
        node.request(Action.DISABLE);
        assertFalse(first.isAlive());
        node.update();
        awaitWaitReason("It is disabled");
        node.restartNode(8);
        node.configure(prints("up"), SINGLETON);
        awaitWaitReason("It is disabled");
        node.request(Action.ENABLE);
        awaitOutput("up", "up");
    }

    @Test
    void frozenSingletonKeepsItsSettingsAndItsExitIsNoFailure() throws Exception {
        node.configure(prints("old"), SINGLETON, "recovery: quit");
        ProcessHandle first = awaitOutput("old");
        node.request(Action.FREEZE);
        node.configure(prints("new"), SINGLETON);
        assertEquals(State.RUNNING, node.status().state());
        assertTrue(assertThrows(CompletionException.class, node::restart)
                .toString()
                .contains("is frozen"));
        first.destroyForcibly();
        awaitWaitReason("It is frozen");
        assertEquals(State.STANDBY, node.status().state());
        assertEquals("", node.status().lastFailure());
        node.request(Action.UNFREEZE);
        awaitOutput("old", "new");
    }

    @Test
    void frozenSingletonOutlivesItsHealthDeadlineUntilItIsUnfrozen() throws Exception {
        Path checks = Files.createFile(directory.resolve("checks"));
        Path sick = directory.resolve("sick");
        node.configure(
                prints("up"),
                SINGLETON,
                "interval: 2000",
                "health: command sh -c '! { test -e " + sick + " && echo >> " + checks + "; }'");
        ProcessHandle first = awaitOutput("up");
        node.await(() -> node.status().state() == State.RUNNING);
        node.request(Action.FREEZE);
        Files.createFile(sick);
        node.await(() -> Files.size(checks) >= 4); // two intervals
        assertEquals(State.RUNNING, node.status().state());
        node.request(Action.UNFREEZE);
        node.await(() -> !first.isAlive());
    }

    @Test
    void damagedFileStartsNothingAndIsReported() throws Exception {
        Files.writeString(directory.resolve("sam/.maintenance"), "damaged");
        node.configure(prints("up"), SINGLETON);
        awaitWaitReason("copy the file from another node");
        assertTrue(assertThrows(CompletionException.class, () -> node.request(Action.ENABLE))
                .toString()
                .contains(".maintenance is unreadable"));
        assertEquals(List.of(), node.output());
    }
}
