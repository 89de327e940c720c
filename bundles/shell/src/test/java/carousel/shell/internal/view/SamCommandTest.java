package carousel.shell.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.DiskStatus;
import carousel.api.sam.Sam;
import carousel.api.sam.SingletonStatus;
import carousel.text.command.CommandFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SamCommandTest {
    private final List<String> orders = new ArrayList<>();
    private final SamCommand command = new SamCommand();

    /** Lists two applications and accepts commands for one of them. */
    private final class FakeSam implements Sam {
        @Override
        public CompletableFuture<Void> add(Application application) {
            throw new AssertionError("not asked for");
        }

        @Override
        public CompletableFuture<Void> remove(String name) {
            throw new AssertionError("not asked for");
        }

        @Override
        public CompletableFuture<List<ApplicationStatus>> applications() {
            return CompletableFuture.completedFuture(List.of(
                    new ApplicationStatus("clock", State.RUNNING, 3, 77, 76, 2, "ended with status 1", "", null),
                    new ApplicationStatus(
                            "shop",
                            State.WAITING_FOR_QUORUM,
                            0,
                            0,
                            78,
                            0,
                            "",
                            "www",
                            new SingletonStatus(0, 0, "This node has no quorum."))));
        }

        private CompletableFuture<Void> order(String what, String name) {
            if (!name.equals("clock")) {
                return CompletableFuture.failedFuture(
                        new CorosyncException(CorosyncStatus.NOT_EXIST, "There is no application " + name + "."));
            }
            orders.add(what);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> start(String name) {
            return order("start", name);
        }

        @Override
        public CompletableFuture<Void> stop(String name) {
            return order("stop", name);
        }

        @Override
        public CompletableFuture<Void> markFailed(String name) {
            return order("fail", name);
        }

        @Override
        public CompletableFuture<Void> restart(String name) {
            return order("restart", name);
        }

        @Override
        public CompletableFuture<Void> takeOver(String name) {
            throw new AssertionError("not asked for");
        }
    }

    private String run(String... words) throws Exception {
        return command.sam(words);
    }

    private String failure(String... words) {
        return String.valueOf(
                assertThrows(CommandFailure.class, () -> run(words)).getMessage());
    }

    @Test
    void listsApplicationsAsTableAndJson() throws Exception {
        command.sam = new FakeSam();
        assertEquals("""
                APPLICATION  STATE               INSTANCE  PROCESS  RESTARTS  LAST FAILURE
                clock        running                    3       77         2  ended with status 1
                shop         waiting for quorum         0        -         0

                Singleton shop runs on no reachable node. This node has no quorum.""", run());
        assertEquals("""
                {
                  "applications": [
                    {"name": "clock", "state": "running", "instance": 3, "process_id": 77, "supervisor_id": 76, "restarts": 2, "last_failure": "ended with status 1", "user": "", "singleton": false},
                    {"name": "shop", "state": "waiting_for_quorum", "instance": 0, "process_id": 0, "supervisor_id": 78, "restarts": 0, "last_failure": "", "user": "www", "singleton": true, "owner": 0, "fencing_token": 0, "wait_reason": "This node has no quorum.", "phase": "down", "disks": []}
                  ]
                }""", run("--json"));
        assertTrue(run("-h").contains("sam restart APPLICATION"));
        assertEquals(List.of("clock", "shop"), command.complete("APPLICATION"));
    }

    @Test
    void namesTheOwnerOfASingleton() {
        ApplicationStatus web =
                new ApplicationStatus("web", State.STANDBY, 0, 0, 0, 0, "", "", new SingletonStatus(2, 9, ""));
        String text = SamText.of(List.of(web), new NodeNames(Map.of(2, "node3")));
        assertTrue(text.endsWith("Singleton web runs on node3 (id 2) with fencing token 9."), text);
        assertTrue(text.contains(" idle ") && !text.contains("standby"), text);
    }

    @Test
    void showsHowEachDiskIsProtected() {
        List<ApplicationStatus> db = List.of(new ApplicationStatus(
                        "db", State.STANDBY, 0, 0, 0, 0, "", "", new SingletonStatus(2, 9, ""))
                .withDisks(List.of(new DiskStatus("/dev/sdb", DiskStatus.Protection.RESERVATION, "not checked yet"))));
        String text = SamText.of(db, NodeNames.NONE);
        assertTrue(text.endsWith("\n  /dev/sdb is protected by: reservation (not checked yet)"), text);
        assertTrue(SamText.json(db).contains("\"protection\": \"reservation\""));
    }

    @Test
    void showsASingletonAsStartingUntilItIsHealthy() {
        SingletonStatus starting = new SingletonStatus(2, 9, "", SingletonStatus.Phase.STARTING);
        ApplicationStatus web = new ApplicationStatus("web", State.RUNNING, 1, 5, 4, 0, "", "", starting);
        String text = SamText.of(List.of(web), new NodeNames(Map.of(2, "node3")));
        assertTrue(text.contains("Singleton web is starting on node3") && !text.contains("run"), text);
        assertTrue(SamText.json(List.of(web)).contains("\"state\": \"starting\""));
    }

    @Test
    void stopAndRestartWaitForTheApplicationsTimeoutAndPrintAKill() throws Exception {
        List<String> timedNames = new ArrayList<>();
        command.sam = new FakeSam();
        command.stops = new ApplicationStops() {
            @Override
            public Duration stopTimeout(String name) {
                timedNames.add(name);
                return Duration.ofMinutes(20);
            }

            @Override
            public Progress showProgress(Consumer<String> lines) {
                return Progress.NONE;
            }

            @Override
            public Watch watchNode() {
                int earlierOrders = orders.size();
                Problem kill = new Problem(Problem.Severity.WARNING, "application_killed", "clock", "Killed.", "Wait.");
                return timeout -> orders.size() > earlierOrders ? List.of(kill) : List.of();
            }

            @Override
            public Watch watchShutdown() {
                throw new AssertionError("the node keeps running");
            }

            @Override
            public Watch watchCluster() {
                throw new AssertionError("the command acts on one node");
            }

            @Override
            public Watch watchConfiguration() {
                throw new AssertionError("the file stays the same");
            }
        };
        assertEquals("clock is stopped\nWarning: Killed. Wait.", run("stop", "clock"));
        assertEquals("clock is restarted\nWarning: Killed. Wait.", run("restart", "clock"));
        assertEquals(List.of("clock", "clock"), timedNames);
    }

    @Test
    void controlsApplicationsByName() throws Exception {
        command.sam = new FakeSam();
        assertEquals("clock is stopped", run("stop", "clock"));
        assertEquals("clock is started", run("start", "clock"));
        assertEquals("clock is marked as failed", run("fail", "clock"));
        assertEquals(List.of("stop", "start", "fail"), orders);
        assertEquals("There is no application none.", failure("stop", "none"));
        for (String[] words : new String[][] {{"stop"}, {"end", "clock"}, {"stop", "clock", "now"}}) {
            assertTrue(failure(words).startsWith("sam"), failure(words));
        }
        assertEquals("clock is restarted", run("restart", "clock"));
        assertEquals(List.of("stop", "start", "fail", "restart"), orders);
    }

    @Test
    void failsWithoutTheSamBundle() {
        assertEquals(
                "Process supervision is not available. Start the bundle carousel.service.sam, which is in the distributions standard and full.",
                failure());
    }
}
