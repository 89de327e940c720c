package carousel.cluster.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceRequest.Action;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.SingletonStatus;
import carousel.itest.doubles.Snapshots;
import carousel.text.command.CommandFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MaintenanceCommandTest {
    private static final NodeNames NAMES = new NodeNames(Map.of(1, "alpha", 2, "3", 3, "gamma"));

    private final MaintenanceCommand command = new MaintenanceCommand();
    private final List<MaintenanceRequest> requests = new ArrayList<>();

    private CompletableFuture<SortedMap<String, SingletonStatus>> result =
            CompletableFuture.completedFuture(new TreeMap<>(
                    Map.of("db", new SingletonStatus(0, 0, "It is frozen."), "web", new SingletonStatus(3, 9, ""))));

    @BeforeEach
    void bind() {
        assessStandbyAsUnsafeFor(Set.of());
        command.maintenance = new Maintenance() {
            @Override
            public Optional<MaintenanceState> confirmedState() {
                return Optional.empty();
            }

            @Override
            public MaintenanceState state() {
                throw new UnsupportedOperationException();
            }

            @Override
            public AutoCloseable track(Consumer<MaintenanceState> listener) {
                throw new UnsupportedOperationException();
            }

            @Override
            public CompletableFuture<SortedMap<String, SingletonStatus>> change(MaintenanceRequest request) {
                requests.add(request);
                return result;
            }
        };
    }

    private String run(String line) throws CommandFailure {
        return command.run(ClusterSyntax.parse(line.split(" ", -1)), 1, NAMES);
    }

    private String failure(String line) {
        return assertThrows(CommandFailure.class, () -> run(line)).message();
    }

    @Test
    void printsAKillAsTextAsJsonAndAfterAFailure() throws CommandFailure {
        Problem kill =
                new Problem(Problem.Severity.WARNING, "application_killed", "web", List.of(2), "Killed.", "Wait.");
        command.stops = new ApplicationStops() {
            @Override
            public Duration stopTimeout(String name) {
                throw new AssertionError("the maintenance service has the timeouts");
            }

            @Override
            public Progress showProgress(Consumer<String> lines) {
                return Progress.NONE;
            }

            @Override
            public Watch watchNode() {
                throw new AssertionError("the owner may be another node");
            }

            @Override
            public Watch watchShutdown() {
                throw new AssertionError("the node keeps running");
            }

            @Override
            public Watch watchCluster() {
                int earlierRequests = requests.size();
                return timeout -> requests.size() > earlierRequests ? List.of(kill) : List.of();
            }

            @Override
            public Watch watchConfiguration() {
                throw new AssertionError("the file stays the same");
            }
        };
        for (String line : List.of("standby", "move web gamma", "disable web", "unfreeze web")) {
            assertTrue(run(line).endsWith("\nWarning: Killed. Wait."), line);
        }
        String json = run("disable web --json");
        assertTrue(json.contains("\"kind\": \"application_killed\"") && !json.contains("Warning:"), json);
        result = CompletableFuture.failedFuture(new IllegalStateException("It has not started."));
        assertEquals("It has not started.\nWarning: Killed. Wait.", failure("move web gamma"));
    }

    @Test
    void resolvesNamesBeforeIdsAndDefaultsToThisNode() throws CommandFailure {
        for (String line :
                List.of("standby", "unstandby 3 --force", "move web gamma", "move web 1", "move web --clear")) {
            run(line);
        }
        assertEquals(
                List.of(
                        new MaintenanceRequest(Action.STANDBY, "", 1, false),
                        new MaintenanceRequest(Action.UNSTANDBY, "", 2, true),
                        new MaintenanceRequest(Action.MOVE, "web", 3, false),
                        new MaintenanceRequest(Action.MOVE, "web", 1, false),
                        new MaintenanceRequest(Action.MOVE, "web", 0, false)),
                requests);
    }

    @Test
    void printsTheAffectedSingletonsAsTextAndJson() throws CommandFailure {
        assertEquals("""
                alpha (id 1) is in standby.
                Singleton db runs on no reachable node. It is frozen.
                Singleton web runs on gamma (id 3).""", run("standby alpha"));
        for (String line : List.of(
                "standby", "unstandby", "move web gamma", "disable web", "enable web", "freeze web", "unfreeze web")) {
            String json = run(line + " --json");
            assertTrue(json.contains("\"action\": \"" + line.split(" ", -1)[0] + "\""), json);
            assertTrue(json.contains("{\"name\": \"web\", \"owner\": 3, \"owner_name\": \"gamma\""), json);
        }
    }

    private void assessStandbyAsUnsafeFor(Set<Integer> lastServers) {
        Snapshots cluster = new Snapshots(NAMES.byId(), 1);
        command.health = cluster;
        cluster.prediction = (operation, nodeIds) -> new StopImpact(
                operation != NodeSnapshot.Operation.STANDBY || !lastServers.containsAll(nodeIds),
                List.of(),
                List.of(),
                "The cluster would lose singleton db.");
    }

    @Test
    void standbyOfTheLastServerNeedsForce() throws CommandFailure {
        assessStandbyAsUnsafeFor(Set.of(1));
        assertTrue(failure("standby alpha").startsWith("The cluster would lose singleton db. Nothing was changed."));
        assertEquals(List.of(), requests);
        run("standby alpha --force");
        run("standby gamma");
        command.health = new Snapshots(NAMES.byId(), 1) {
            @Override
            public CompletableFuture<NodeSnapshot> take() {
                return CompletableFuture.failedFuture(new IllegalStateException());
            }
        };
        assertTrue(failure("standby gamma").startsWith("The impact cannot be predicted."));
        run("standby gamma --force");
        assertEquals(3, requests.size());
    }

    @Test
    void reportsMistakesAndFailures() {
        assertEquals("There is no node \"beta\". The nodes are alpha, 3, gamma.", failure("standby beta"));
        assertTrue(failure("move web 0").startsWith("There is no node"));
        assertTrue(failure("move web").contains("either NODE or --clear"));
        assertTrue(failure("move web gamma --clear").contains("either NODE or --clear"));
        assertTrue(failure("disable web --dry-run").contains("does not apply"));
        assertEquals(List.of(), requests);
        result = CompletableFuture.failedFuture(new CorosyncException(CorosyncStatus.TRY_AGAIN, "No quorum."));
        assertEquals("No quorum.", failure("freeze web"));
        command.maintenance = null;
        assertTrue(failure("enable web").contains("carousel.service.sam"));
    }
}
