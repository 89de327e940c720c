package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceRequest.Action;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.SingletonStatus.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the maintenance modes do to the real processes of a singleton. */
@Timeout(120)
@Tag("long")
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
        awaitPhase(Phase.UNHEALTHY);
        assertEquals(State.RUNNING, node.status().state());
        CompletableFuture<?> unfrozen = node.begin(Action.UNFREEZE);
        node.await(() -> !first.isAlive());
        assertFalse(unfrozen.isDone(), () -> "The request has ended: " + unfrozen.join());
        Files.delete(sick);
        unfrozen.join();
    }

    @Test
    void unhealthyFrozenSingletonStaysUnhealthyWhileItsCheckCannotRun() throws Exception {
        Path sick = directory.resolve("sick");
        Path missing = directory.resolve("missing");
        node.configure(
                prints("up"),
                SINGLETON,
                "interval: 2000",
                "health: command sh -c 'test -e " + missing + " && exit 127; test ! -e " + sick + "'");
        awaitOutput("up");
        awaitPhase(Phase.RUNNING);
        node.request(Action.FREEZE);
        Files.createFile(sick);
        awaitPhase(Phase.UNHEALTHY);
        Files.createFile(missing);
        node.await(() -> problemKinds().contains("application_unchecked"));
        node.submit(supervisor -> assertEquals(
                        Phase.UNHEALTHY, supervisor.find("app").progress("").phase()))
                .join();
        Files.delete(sick);
        Files.delete(missing);
        awaitPhase(Phase.RUNNING);
    }

    private void awaitPhase(Phase phase) throws Exception {
        node.await(() -> Objects.requireNonNull(node.status().singleton()).phase() == phase);
    }

    private List<String> problemKinds() {
        return node.problems().stream()
                .filter(Problem::isFault)
                .map(Problem::kind)
                .toList();
    }

    @Test
    void lastOwnerStartsAFrozenSingletonAlsoAfterARestartOfTheNode() throws Exception {
        node.configure(prints("up"), SINGLETON);
        awaitOutput("up");
        node.request(Action.FREEZE);
        node.restart();
        awaitOutput("up", "up");
        node.stop();
        node.start();
        ProcessHandle third = awaitOutput("up", "up", "up");
        node.start(); // it runs, so this must not request another instance
        third.destroyForcibly();
        awaitWaitReason("It is frozen");
        node.restartNode(8);
        node.configure(prints("up"), SINGLETON);
        awaitWaitReason("It is frozen");
        node.start();
        awaitOutput("up", "up", "up", "up");
    }

    @Test
    void nodeThatWasNotTheLastOwnerRejectsTheStartOfAFrozenSingleton() throws Exception {
        node.configure(prints("up"), SINGLETON);
        awaitOutput("up");
        node.request(Action.FREEZE);
        node.stop();
        node.restartNode(8);
        Files.delete(directory.resolve("sam/.singletons"));
        node.restartNode(12);
        node.configure(prints("up"), SINGLETON);
        awaitWaitReason("It is frozen");
        assertTrue(
                assertThrows(CompletionException.class, node::start).toString().contains("Only its last owner"));
    }

    @Test
    void programThatExitsAfterItsStartFailsTheRequestAndStaysAWarningUntilItIsHealthy() throws Exception {
        Path repaired = directory.resolve("repaired");
        String[] section = {"command: sh -c 'test -e " + repaired + " && exec sleep 600; sleep 0.1; exit 7'", SINGLETON
        };
        node.configure(section);
        assertTrue(assertThrows(CompletionException.class, () -> node.request(Action.ENABLE))
                .toString()
                .contains("status 7"));
        node.request(Action.DISABLE);
        node.update();
        assertEquals(List.of("singleton_given_up"), problemKinds());
        node.restartNode(8);
        node.configure(section);
        node.configure(section[0], SINGLETON, "stop_timeout: 100");
        assertTrue(node.problems().get(0).message().contains("status 7"));
        Files.createFile(repaired);
        node.request(Action.ENABLE);
        assertEquals(List.of(), problemKinds());
    }

    @Test
    void administratorClearsTheWarningWithAStart() throws Exception {
        node.configure("command: false", SINGLETON, "recovery: quit");
        node.await(() -> problemKinds().equals(List.of("singleton_given_up")));
        node.request(Action.DISABLE);
        node.start();
        node.update();
        assertEquals(List.of(), problemKinds());
    }

    @Test
    void startsThatHangForLongerThanAStableRunAreACrashLoop() throws Exception {
        node.configure(prints("up"), SINGLETON, "health: command false", "start_timeout: 200", "restart_settling: 50");
        node.await(() -> problemKinds().contains("singleton_given_up"));
    }

    @Test
    void requestWaitsForTheFloatingAddress() throws Exception {
        node.configureAddress();
        node.balancer = floating(List.of("192.0.2.9"));
        node.configure(prints("up"), SINGLETON);
        CompletableFuture<?> enabled = node.begin(Action.ENABLE);
        awaitPhase(Phase.RUNNING);
        node.request(Action.UNSTANDBY); // a later request has completed, so the first has seen the healthy instance
        assertFalse(enabled.isDone());
        node.balancer = floating(List.of());
        enabled.join();
    }

    private static BalancerStatus floating(List<String> blocked) {
        return new BalancerStatus(
                List.of(),
                List.of(),
                List.of(),
                List.of(new BalancerStatus.Floating(
                        "www", List.of("192.0.2.8", "192.0.2.9"), 1, BalancerStatus.Role.OWNER, blocked)));
    }

    @Test
    void singletonWithoutItsProgramIsStillASingletonAndIsDown() throws Exception {
        node.configure("command: " + directory.resolve("absent"), SINGLETON);
        assertTrue(assertThrows(CompletionException.class, () -> node.request(Action.ENABLE))
                .toString()
                .contains("absent"));
        awaitWaitReason("It is stopped or has failed on all reachable nodes.");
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
