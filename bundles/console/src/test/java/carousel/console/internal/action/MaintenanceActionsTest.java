package carousel.console.internal.action;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.console.internal.action.PendingActions.Progress;
import carousel.console.internal.action.PendingActions.State;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.view.ActionHistory;
import carousel.console.internal.view.Timeline;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MaintenanceActionsTest {
    private static final NodeNames NAMES = new NodeNames(Map.of(1, "one", 2, "two", 3, "three"));
    private static final Action MOVE = new Action(Action.Kind.MOVE_SINGLETON, 2, "", "db");

    private final Timeline timeline = new Timeline(InstantSource.system());
    private final PendingActions pending = new PendingActions(Duration.ZERO);
    private final List<MaintenanceRequest> requests = new ArrayList<>();
    private final CompletableFuture<Void> change = new CompletableFuture<>();
    private final ActionRunner runner;
    private StopImpact impact = new StopImpact(true, List.of(), List.of(), "");
    private int owner = 1;
    private Function<MaintenanceRequest, CompletableFuture<String>> dryRun = _ -> CompletableFuture.completedFuture("");

    MaintenanceActionsTest(@TempDir Path directory) {
        runner = new ActionRunner(
                this::plan, () -> NAMES, new ActionHistory(timeline, directory.resolve("actions"), Runnable::run));
    }

    private ActionPlanner.Plan plan(Action action) {
        MaintenancePlanner planner = new MaintenancePlanner(
                action,
                new MaintenancePlanner.Cluster(NAMES, Map.of("db", owner)),
                request -> dryRun.apply(request),
                request -> {
                    requests.add(request);
                    return change;
                });
        return action.kind() == Action.Kind.STANDBY ? planner.standby(impact) : planner.move();
    }

    private Progress start(Action action, Action.Preview preview) {
        return pending.add(1, runner.perform(new Action.Signed(new Action.Confirmed(action, preview), "admin"), "one"));
    }

    private static Action standby(int nodeId) {
        return new Action(Action.Kind.STANDBY, nodeId, "");
    }

    private String lastEvent() {
        return timeline.events().get(timeline.events().size() - 1).text();
    }

    @Test
    void previewOfAStandbyNamesTheServicesAndNeedsForceToLoseOne() {
        assertFalse(runner.preview(standby(2)).quorum().danger());
        ServiceId db = new ServiceId(ServiceId.Kind.SINGLETON, "db");
        impact =
                new StopImpact(true, List.of(), List.of(db, new ServiceId(ServiceId.Kind.FLOATING_ADDRESS, "web")), "");
        assertEquals(
                "Unavailable until another node takes over: singleton db, floating address web.",
                runner.preview(standby(1)).quorum().message());
        impact = new StopImpact(false, List.of(db), List.of(), "The cluster would lose singleton db.");
        assertEquals("428 " + impact.message(), rejection(standby(1)));
        assertTrue(runner.preview(new Action(Action.Kind.STANDBY, 1, "force"))
                .quorum()
                .message()
                .startsWith(impact.message()));
    }

    private String rejection(Action action) {
        ConsoleException rejection = assertThrows(ConsoleException.class, () -> runner.preview(action));
        return rejection.httpStatus() + " " + rejection.getMessage();
    }

    @Test
    void previewIsRejectedWithTheSupervisorsReasonAndOffersForceOnlyIfThatHelps() {
        dryRun = _ -> CompletableFuture.failedFuture(new IllegalStateException("No quorum."));
        impact = StopImpact.unknown("Unknown.");
        assertEquals("409 No quorum.", rejection(MOVE));
        assertEquals("409 No quorum.", rejection(standby(1)));
        dryRun = request -> request.isForced()
                ? CompletableFuture.completedFuture("")
                : CompletableFuture.failedFuture(new IllegalStateException("It lacks a program."));
        assertEquals("428 It lacks a program.", rejection(MOVE));
        assertEquals(List.of(), requests);
    }

    @Test
    void slowChangeBlocksNoOtherActionAndRecordsItsResult() {
        Progress progress = start(MOVE, runner.preview(MOVE));
        assertEquals(List.of(new MaintenanceRequest(MaintenanceRequest.Action.MOVE, "db", 2, false)), requests);
        assertEquals(State.RUNNING, pending.poll(progress).state());
        start(MOVE, runner.preview(MOVE));
        change.complete(null);
        assertEquals(State.DONE, pending.poll(progress).state());
        assertEquals("Done: Move db to two", lastEvent());
    }

    @Test
    void lateFailureReachesThePageAndTheTimeline() {
        Progress progress = start(MOVE, runner.preview(MOVE));
        change.completeExceptionally(new IllegalStateException("It is not healthy."));
        assertEquals(new Progress(1, progress.id(), State.FAILED, "It is not healthy."), pending.poll(progress));
        assertEquals("Move db to two, by admin through one, did not succeed: It is not healthy.", lastEvent());
    }

    @Test
    void actionThatTheNodeHasForgottenHasAnUnknownResult() {
        Progress forgotten = new Progress(1, "before the restart", State.RUNNING, "");
        assertEquals(
                504,
                assertThrows(ConsoleException.class, () -> pending.poll(forgotten))
                        .httpStatus());
    }

    @Test
    void changeIsRejectedIfTheOwnerHasChangedSinceThePreview() {
        Action.Preview preview = runner.preview(MOVE);
        owner = 2;
        assertThrows(ConsoleException.class, () -> start(MOVE, preview));
        assertEquals(List.of(), requests);
    }
}
