package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.SingletonStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the supervisor and the placement together treat the real processes of a singleton. */
@Timeout(120)
class SingletonProcessesTest {
    private static final String PRINTS_TOKEN = "command: sh -c 'echo 0$CAROUSEL_SAM_FENCING_TOKEN; exec sleep 600'";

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

    private long tokenOf(int instance) throws Exception {
        node.await(() -> node.output().size() >= instance);
        return Long.parseLong(node.output().get(instance - 1));
    }

    @Test
    void crashEndsTheProofAndARestartDoesNotRenewIt() throws Exception {
        node.configure("command: sleep 600", "singleton: yes");
        node.await(this::isProven);
        ProcessHandle.of(node.status().processId()).orElseThrow().destroyForcibly();
        node.await(() -> node.status().restarts() == 1 && node.status().processId() != 0);
        assertFalse(isProven());
        node.stop();
        node.start();
        node.await(this::isProven);
    }

    private boolean isProven() throws IOException {
        Path records = directory.resolve("sam/.singletons");
        return Files.exists(records) && Files.readString(records).contains("proven.app");
    }

    @Test
    void everyInstanceGetsAHigherToken() throws Exception {
        node.configure(PRINTS_TOKEN, "singleton: yes");
        assertTrue(tokenOf(1) > 0);
        node.restart();
        assertTrue(tokenOf(2) > tokenOf(1));
        ProcessHandle.of(node.status().processId()).orElseThrow().destroyForcibly();
        assertTrue(tokenOf(3) > tokenOf(2));
        node.update();
        assertTrue(tokenOf(4) > tokenOf(3));
        assertEquals(1, node.status().restarts());
        node.await(() ->
                new SingletonStatus(1, tokenOf(4), "").equals(node.status().singleton()));
    }

    @Test
    void reloadAddsAndRemovesSingleton() throws Exception {
        node.configure(PRINTS_TOKEN);
        assertEquals(0, tokenOf(1));
        node.configure(PRINTS_TOKEN, "singleton: yes");
        assertTrue(tokenOf(2) > 0);
        node.configure(PRINTS_TOKEN);
        assertEquals(0, tokenOf(3));
        node.setQuorate(false);
        node.restart();
        assertEquals(0, tokenOf(4));
    }

    @Test
    void killsAnInstanceThatIgnoresSigtermWhileTheSupervisorIsBlocked() throws Exception {
        node.configure(
                PRINTS_TOKEN.replace("echo", "trap \"\" TERM; echo"),
                "singleton: yes",
                "stop_timeout: 600000",
                "recovery: quit");
        long first = tokenOf(1);
        ProcessHandle process = ProcessHandle.of(node.status().processId()).orElseThrow();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        CompletableFuture<Void> blocked = node.submit(supervisor -> disk.join());
        try {
            node.setQuorate(false);
            node.await(() -> !process.isAlive());
        } finally {
            disk.complete(null);
        }
        blocked.join();
        node.await(() -> node.status().state() == State.WAITING_FOR_QUORUM);
        assertTrue(assertThrows(CompletionException.class, node::restart)
                .toString()
                .contains("does not run on this node"));
        node.setQuorate(true);
        assertTrue(tokenOf(2) > first);
        assertTrue(node.status().lastFailure().startsWith("was killed"), node.status()::lastFailure);
        assertEquals(0, node.status().restarts());
    }

    @Test
    void lostLeaseStopsTheInstanceWhileTheSupervisorIsBlockedAndIsNoFailure() throws Exception {
        node.setLease(600_000);
        node.configure(PRINTS_TOKEN, "singleton: yes", "recovery: quit");
        long first = tokenOf(1);
        node.await(() -> node.status().processId() != 0);
        ProcessHandle process = ProcessHandle.of(node.status().processId()).orElseThrow();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        CompletableFuture<Void> blocked = node.submit(supervisor -> disk.join());
        try {
            node.setLease(0);
            node.setLease(600_000);
            node.await(() -> !process.isAlive());
        } finally {
            disk.complete(null);
        }
        blocked.join();
        assertTrue(tokenOf(2) > first);
        assertEquals("", node.status().lastFailure());
        assertEquals(0, node.status().restarts());
    }

    @Test
    void clientReportsNoQuorumWhenTheLeaseEndsWithoutANotification() throws Exception {
        node.setLease(600_000);
        Path classes = Path.of(ChildProgram.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        node.configure("class: " + ChildProgram.class.getName(), "class_path: " + classes, "arguments: quorum");
        node.await(() -> node.output().equals(List.of("quorate true")));
        node.setLease(200);
        node.submit(supervisor -> supervisor.quorumChanged(true)).join();
        node.await(() -> node.output().equals(List.of("quorate true", "quorate false")));
        node.setLease(600_000);
        node.submit(supervisor -> supervisor.quorumChanged(true)).join();
        node.await(() -> node.output().size() == 3);
    }

    @Test
    void tokenFileKeepsTokensRisingWhenTheRingSequenceNumberFallsBack() throws Exception {
        node.restartNode(Long.MAX_VALUE);
        node.configure(PRINTS_TOKEN, "singleton: yes");
        long first = tokenOf(1);
        assertEquals(List.of(Long.toString(first)), Files.readAllLines(directory.resolve("sam/.fencing-token")));
        node.restartNode(4);
        node.configure(PRINTS_TOKEN, "singleton: yes");
        assertTrue(tokenOf(2) > first);
    }

    @Test
    void onlyCandidateKeepsTryingUntilItsRestartLimit() throws Exception {
        node.configure("command: false", "singleton: yes", "restart_delay: 1", "restart_limit: 5");
        node.await(() -> node.status().state() == State.FAILED);
        assertEquals(6, node.status().instance());
    }

    @Test
    void rejectsASpareAndAKeyInAnotherCase() {
        assertThrows(
                IllegalArgumentException.class, () -> node.configure(PRINTS_TOKEN, "singleton: yes", "spare: yes"));
        assertThrows(IllegalArgumentException.class, () -> node.configure(PRINTS_TOKEN, "Singleton: yes"));
    }

    @Test
    void restoredSingletonStaysDisabledAndThenGetsAHigherToken() throws Exception {
        node.restartNode(1_000_000);
        node.configure(PRINTS_TOKEN, "singleton: yes");
        long lost = tokenOf(1);

        node.restartNode(4);
        node.configureKeys(Map.of("restored.time", "1", "restored.disabled_0", "app"));
        node.await(() -> node.confirmedModes().isPresent());
        node.configure(PRINTS_TOKEN, "singleton: yes");
        node.await(() -> String.valueOf(node.status().singleton()).contains("It is disabled"));
        node.request(MaintenanceRequest.Action.ENABLE);
        assertTrue(tokenOf(2) > lost);

        node.setQuorate(false);
        node.await(() -> node.confirmedModes().isEmpty());
    }

    @Test
    void tokenContainsTheTimeOfTheHost() throws Exception {
        long seconds = System.currentTimeMillis() / 1000;
        node.configure(PRINTS_TOKEN, "singleton: yes");
        assertTrue(tokenOf(1) > (4L << 32) + seconds);
    }
}
