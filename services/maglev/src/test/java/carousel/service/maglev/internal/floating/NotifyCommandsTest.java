package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.maglev.internal.floating.NotifyCommands.Standing;
import carousel.service.maglev.internal.floating.NotifyCommands.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NotifyCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final List<String> claimed = new CopyOnWriteArrayList<>();
    private NotifyCommands commands = new NotifyCommands(TIMEOUT, Duration.ZERO, () -> {}, claimed::add);

    /** Returns a command that appends its arguments to a file, separated by commas. */
    private String recorder() {
        return "sh -c 'IFS=,; echo \"$*\" >> \"$0\"' '" + directory.resolve("calls") + "'";
    }

    private List<String> calls() throws IOException, InterruptedException {
        assertTrue(commands.awaitIdle(TIMEOUT));
        return Files.readAllLines(directory.resolve("calls"));
    }

    private void enter(State state, int priority) {
        commands.update(Map.of("web", new Standing(state, priority)));
    }

    private String problems() throws InterruptedException {
        assertTrue(commands.awaitIdle(TIMEOUT));
        return commands.problems(Set.of("web")).toString();
    }

    @Test
    void runsCommandsInOrderWithKeepalivedsArgumentsAlsoForRemovedSection() throws Exception {
        commands.configure(Map.of(
                "maglev.command.web.notify", recorder() + " \"$HOME; x\"",
                "maglev.command.web.notify_master", recorder() + " up",
                "maglev.command.web", "a health check"));
        enter(State.BACKUP, 100);
        enter(State.BACKUP, 110);
        enter(State.MASTER, 110);
        assertEquals("[]", problems());
        commands.configure(Map.of());
        enter(State.MASTER, 110);
        commands.update(Map.of());
        assertEquals(
                List.of(
                        "$HOME; x,INSTANCE,web,BACKUP,100",
                        "up",
                        "$HOME; x,INSTANCE,web,MASTER,110",
                        "$HOME; x,INSTANCE,web,STOP,110"),
                calls());
        assertEquals(List.of("web"), claimed);
    }

    @Test
    void repeatsOnlyMasterAfterAnotherNodeMayHaveClaimedTheAddress() throws Exception {
        commands.configure(Map.of("maglev.command.web.notify", recorder()));
        for (State state : List.of(State.BACKUP, State.MASTER)) {
            for (long claims : List.of(0L, 0L, 1L)) {
                commands.update(Map.of("web", new Standing(state, 100, claims)));
                assertTrue(commands.awaitIdle(TIMEOUT));
            }
        }
        assertEquals(List.of("INSTANCE,web,BACKUP,100", "INSTANCE,web,MASTER,100", "INSTANCE,web,MASTER,100"), calls());
    }

    @Test
    void blockedCommandKeepsBoundedQueueThatEndsWithPresentState() throws Exception {
        Path release = directory.resolve("release");
        commands.configure(Map.of(
                "maglev.command.web.notify",
                recorder(),
                "maglev.command.web.notify_as",
                "GROUP VG.1",
                "maglev.command.web.notify_fault",
                "sh -c 'until test -e \"$0\"; do sleep 0.01; done' '" + release + "'"));
        for (int priority = 1; priority <= 50; priority++) {
            enter(priority % 2 == 0 ? State.MASTER : State.FAULT, priority);
        }
        Files.createFile(release);
        List<String> calls = calls();
        assertTrue(calls.size() <= 17, calls::toString);
        assertEquals("GROUP,VG.1,MASTER,50", calls.get(calls.size() - 1));
    }

    @Test
    void reportsFailureUntilNextStateWithoutQuotingArguments() throws Exception {
        commands.configure(Map.of("maglev.command.web.notify_master", "false S3CRET"));
        enter(State.MASTER, 100);
        assertTrue(problems().contains("notify_master for the state MASTER exited with status 1"), problems());
        assertFalse(problems().contains("S3CRET"));
        enter(State.BACKUP, 100);
        assertEquals("[]", problems());
    }

    /** Returns a command that records its call, and fails until it has run this many times. */
    private String succeedsAt(int attempt) {
        return "sh -c 'echo route >> \"$0\"; test $(grep -c route \"$0\") -ge " + attempt + "' '"
                + directory.resolve("calls") + "'";
    }

    @Test
    void retriesOnlyNotifyMasterUntilItSucceeds() throws Exception {
        commands.configure(
                Map.of("maglev.command.web.notify_master", succeedsAt(3), "maglev.command.web.notify", recorder()));
        enter(State.MASTER, 100);
        assertEquals(List.of("route", "INSTANCE,web,MASTER,100", "route", "route"), calls());
        assertEquals("[]", problems());
        assertEquals(List.of("web", "web", "web"), claimed);
    }

    @Test
    void givesUpNotifyMasterAfterFiveRetries() throws Exception {
        commands.configure(Map.of("maglev.command.web.notify_master", succeedsAt(7)));
        enter(State.MASTER, 100);
        assertEquals(6, calls().size());
        assertTrue(problems().contains("exited with status 1"), problems());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void formerOwnerRetriesNothingAndDelaysNoCommand(boolean keepsCommands) throws Exception {
        Semaphore failures = new Semaphore(0);
        commands = new NotifyCommands(TIMEOUT, Duration.ofHours(1), failures::release, claimed::add);
        commands.configure(Map.of(
                "maglev.command.web.notify_master",
                succeedsAt(2),
                "maglev.command.web.notify_backup",
                recorder() + " down"));
        enter(State.MASTER, 100);
        failures.acquire();
        if (!keepsCommands) {
            commands.configure(Map.of());
        }
        enter(State.BACKUP, 100);
        assertEquals(keepsCommands ? List.of("route", "down") : List.of("route"), calls());
    }

    @Test
    void killsCommandThatHangs() throws Exception {
        commands = new NotifyCommands(Duration.ofMillis(50), Duration.ZERO, () -> {}, claimed::add);
        commands.configure(Map.of("maglev.command.web.notify_master", "sleep 600"));
        enter(State.MASTER, 100);
        assertTrue(problems().contains("was killed"), problems());
    }

    @Test
    void reportsMistypedKeysAndOpenQuotes() throws Exception {
        commands.configure(Map.of(
                "maglev.command.wbe.notify", "true",
                "maglev.command.web.notify_mastr", "true",
                "maglev.command.web.notify", "echo 'a"));
        assertEquals(3, commands.problems(Set.of("web")).size(), problems());
    }
}
