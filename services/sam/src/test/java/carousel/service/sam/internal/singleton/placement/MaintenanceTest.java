package carousel.service.sam.internal.singleton.placement;

import static carousel.service.sam.internal.singleton.placement.SimulatedCluster.SETTLE_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.internal.NodeNames;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceRequest.Action;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.common.log.Futures;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Claim;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each maintenance mode in a {@link SimulatedCluster}. {@link PlacementTest} mixes them with random faults. */
class MaintenanceTest {
    private static final LocalState READY = new LocalState(Availability.READY, false);

    private final SimulatedCluster cluster = new SimulatedCluster(3, new Random(1));

    /** Starts all nodes, with web on node 1. */
    @BeforeEach
    void start() {
        settle(1, 1, 1);
        for (LocalState state : List.of(LocalState.ABSENT, READY)) {
            exit(2, state);
            exit(3, state);
        }
        assertOwners(1);
    }

    private void settle(int... sides) {
        cluster.partition(sides);
        cluster.advance(SETTLE_MILLIS);
    }

    private void exit(int nodeId, LocalState state) {
        cluster.node(nodeId).exit("web", state);
        cluster.advance(500);
    }

    private void assertOwners(Integer... nodeIds) {
        assertEquals(List.of(nodeIds), cluster.owners("web"));
    }

    private <T> T await(CompletableFuture<T> result) {
        for (int millis = 0; !result.isDone(); millis += 10) {
            assertTrue(millis < 20 * SETTLE_MILLIS, "The request has not completed");
            cluster.advance(10);
        }
        return result.join();
    }

    private CompletableFuture<SortedMap<String, SingletonStatus>> begin(int origin, Action action, int nodeId) {
        return cluster.node(origin).request(new MaintenanceRequest(action, "web", nodeId, false));
    }

    private SortedMap<String, SingletonStatus> request(int origin, Action action, int nodeId) {
        return await(begin(origin, action, nodeId));
    }

    private void assertFails(String text, CompletableFuture<?> result) {
        Throwable cause = Futures.cause(assertThrows(CompletionException.class, () -> await(result)));
        assertInstanceOf(CorosyncException.class, cause);
        assertTrue(cause.toString().contains(text), cause.toString());
    }

    private static SingletonStatus web(Map<String, SingletonStatus> statuses) {
        return Objects.requireNonNull(statuses.get("web"));
    }

    private MaintenanceState stored(int nodeId) {
        return cluster.node(nodeId).storedModes.state();
    }

    /** Returns for how long web runs nowhere, until it runs on this node. */
    private long outageMillisUntilOwner(int nodeId) {
        long outageMillis = 0;
        for (int millis = 0; !cluster.owners("web").contains(nodeId); millis += 10) {
            assertTrue(millis < SETTLE_MILLIS, "Node " + nodeId + " has not started web");
            outageMillis += cluster.owners("web").isEmpty() ? 10 : 0;
            cluster.advance(10);
        }
        return outageMillis;
    }

    private CompletableFuture<String> dryRun(Action action, int nodeId) {
        return cluster.node(1).dryRun(new MaintenanceRequest(action, "web", nodeId, false));
    }

    @Test
    void dryRunChangesNothingAndRejectsWhatTheRequestRejects() {
        assertEquals("", await(dryRun(Action.DISABLE, 0)));
        assertEquals("", await(dryRun(Action.MOVE, 2)));
        cluster.advance(SETTLE_MILLIS);
        assertEquals(MaintenanceState.NONE, stored(1));
        assertOwners(1);
        request(1, Action.FREEZE, 0);
        assertFails("web is frozen", dryRun(Action.STANDBY, 1));
        assertFails("web is frozen", dryRun(Action.DISABLE, 0));
        assertEquals("", await(dryRun(Action.UNFREEZE, 0)));
        settle(1, 2, 2);
        assertFails("no quorum", dryRun(Action.UNFREEZE, 0));
    }

    @Test
    void dryRunNamesTheModeThatWouldKeepTheSingletonDown() {
        request(1, Action.DISABLE, 0);
        assertEquals("", await(dryRun(Action.ENABLE, 0)));
        request(1, Action.FREEZE, 0);
        assertTrue(await(dryRun(Action.ENABLE, 0)).startsWith("It is frozen."));
        assertTrue(await(dryRun(Action.UNFREEZE, 0)).startsWith("It is disabled."));
    }

    @Test
    void enableIsRejectedWhileAllNodesAreInStandby() {
        request(1, Action.DISABLE, 0);
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            Futures.ignore(begin(1, Action.STANDBY, nodeId)); // the last one fails, because db then runs nowhere
            cluster.advance(SETTLE_MILLIS);
        }
        assertFails("nothing was changed. All reachable nodes that have it are in standby", dryRun(Action.ENABLE, 0));
        assertFails("nothing was changed", begin(1, Action.ENABLE, 0));
        assertEquals(Set.of("web"), stored(1).disabled());
    }

    @Test
    void standbyMovesSingletonsAwayAndItsEndMovesNothingBack() {
        assertEquals(2, web(request(3, Action.STANDBY, 1)).ownerNodeId());
        assertOwners(2);
        assertFalse(cluster.owners("db").contains(1));
        cluster.advance(500);
        assertEquals(Map.of(), request(1, Action.UNSTANDBY, 1));
        cluster.advance(SETTLE_MILLIS);
        assertOwners(2);
    }

    @Test
    void moveThatCannotUnmountIsCancelledAndCanBeRepeated() {
        cluster.node(1).stops = false;
        CompletableFuture<?> move = begin(1, Action.MOVE, 2);
        cluster.advance(1000);
        cluster.node(1).blockUnmount("web");
        assertFails(
                "The move has been replaced, and the singleton web now prefers n1 (id 1). Last failure on n1 (id 1): is busy.",
                move);
        cluster.advance(SETTLE_MILLIS);
        assertEquals(
                Phase.RUNNING,
                cluster.node(3).placement().status().reported("web").phase());
        assertOwners(1);

        cluster.node(1).stops = true;
        assertEquals(2, web(request(3, Action.MOVE, 2)).ownerNodeId());
    }

    @Test
    void standbyAndDisableThatCannotUnmountLastUntilTheyAreUndone() {
        cluster.node(1).stops = false;
        for (List<Action> pair :
                List.of(List.of(Action.STANDBY, Action.UNSTANDBY), List.of(Action.DISABLE, Action.ENABLE))) {
            var _ = begin(3, pair.get(0), 1);
            cluster.advance(1000);
            cluster.node(1).blockUnmount("web");
            cluster.advance(SETTLE_MILLIS);
            assertEquals(
                    Phase.STOPPING,
                    cluster.node(3).placement().status().reported("web").phase());
            request(3, pair.get(1), 1);
            cluster.advance(1000);
            assertEquals(
                    Phase.RUNNING,
                    cluster.node(3).placement().status().reported("web").phase());
        }
    }

    @Test
    void standbyOfAllNodesStopsTheSingletonAndGivesTheRemedy() {
        request(1, Action.STANDBY, 2);
        request(1, Action.STANDBY, 3);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertFails(
                    "All reachable nodes that have it are in standby. Run \"carousel cluster unstandby NODE\" for one of: n1, n2, n3.",
                    begin(1, Action.STANDBY, 1));
        }
        assertEquals(3, web(request(1, Action.UNSTANDBY, 3)).ownerNodeId());
    }

    @Test
    void moveAndStandbyInterruptTheSingletonOnlyBriefly() {
        var move = begin(3, Action.MOVE, 2);
        assertTrue(outageMillisUntilOwner(2) <= 200);
        await(move);
        request(1, Action.STANDBY, 1);
        var standby = begin(1, Action.STANDBY, 2);
        assertTrue(outageMillisUntilOwner(3) <= 200);
        await(standby);
    }

    @Test
    void plannedMoveKeepsTheInstanceRunningDuringATakeoverDelay() {
        cluster.node(3).setJoined(false);
        cluster.advance(SETTLE_MILLIS);
        var result = cluster.node(1).request(new MaintenanceRequest(Action.MOVE, "web", 2, true));
        cluster.advance(3000);
        cluster.node(2).updateBundle();
        assertTrue(outageMillisUntilOwner(2) <= 200);
        assertEquals(2, web(await(result)).ownerNodeId());
    }

    @Test
    void movedSingletonPrefersItsNodeAfterARestartButDoesNotMoveBack() {
        assertEquals(3, web(request(2, Action.MOVE, 3)).ownerNodeId());
        settle(0, 0, 0);
        settle(1, 1, 1);
        assertOwners(3);
        settle(1, 1, 0);
        settle(1, 1, 1);
        exit(1, READY);
        assertOwners(1);
        request(2, Action.MOVE, 0);
        assertEquals(MaintenanceState.NONE, stored(3));
    }

    @Test
    void movedSingletonLeavesItsNodeAfterACrashLoopAndCanBeMovedThereAgain() {
        request(1, Action.MOVE, 3);
        exit(3, new LocalState(Availability.READY, true));
        assertOwners(1);
        exit(3, READY);
        request(1, Action.MOVE, 3);
        assertOwners(3);
    }

    private static Progress progress(Phase phase, long restartMillis, String blocker, String pending) {
        return new Progress(phase, restartMillis, "", blocker, pending, false);
    }

    private void assertPhase(Phase expected) {
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            assertEquals(
                    expected,
                    web(cluster.node(nodeId).placement().status().all()).phase());
        }
    }

    /** Ends the instance as the last of a crash loop. */
    private void giveUp(int nodeId) {
        exit(nodeId, new LocalState(Availability.READY, true, Progress.unavailable("exited with status 7"), 0));
    }

    @Test
    void moveWaitsForTheStopTheStartAndTheAddressWhileAllNodesShowThePhase() {
        cluster.node(1).report("web", progress(Phase.RUNNING, 300_000, "", ""));
        cluster.node(1).stops = false;
        cluster.node(2).started = progress(Phase.STARTING, 0, "", "");
        cluster.advance(500);
        var result = begin(3, Action.MOVE, 2);
        cluster.advance(150_000);
        assertPhase(Phase.STOPPING);
        exit(1, READY);
        cluster.advance(150_000);
        assertPhase(Phase.STARTING);
        cluster.node(2).report("web", progress(Phase.RUNNING, 0, "", "No address."));
        cluster.advance(5000);
        assertPhase(Phase.RUNNING);
        assertFalse(result.isDone());
        cluster.node(2).report("web", progress(Phase.RUNNING, 0, "", ""));
        assertEquals(2, web(await(result)).ownerNodeId());
    }

    @Test
    void moveWaitsForTheLongStopOfAUnitButNotAsLongForTheStart() {
        cluster.node(1).stops = false;
        cluster.node(2).started = progress(Phase.STARTING, 0, "", "");
        var result = begin(3, Action.MOVE, 2);
        cluster.advance(1000);
        cluster.node(1).report("web", progress(Phase.STOPPING, 1_200_000, "", ""));
        cluster.advance(600_000);
        exit(1, READY);
        cluster.advance(55_000);
        assertFalse(result.isDone());
        cluster.advance(15_000);
        assertTrue(result.isCompletedExceptionally());
    }

    @Test
    void forcedMoveTriesANodeThatSeemsToLackSomething() {
        exit(2, new LocalState(Availability.READY, false, progress(Phase.DOWN, 0, "", "It has no program."), 0, true));
        assertFails("It has no program. Use --force", begin(3, Action.MOVE, 2));
        assertOwners(1);
        cluster.node(2).started = progress(Phase.RUNNING, 0, "", "");
        await(cluster.node(3).request(new MaintenanceRequest(Action.MOVE, "web", 2, true)));
        assertOwners(2);
    }

    @Test
    void requestsFailIfTheStartHangsOrTheAddressStaysAway() {
        cluster.node(2).started = progress(Phase.STARTING, 20_000, "", "");
        assertFails("web is starting on n2 (id 2). The singleton runs on n1 (id 1) instead", begin(3, Action.MOVE, 2));
        assertOwners(1);
        cluster.node(1).exit("web", LocalState.ABSENT);
        cluster.advance(1000);
        for (Action action : List.of(Action.ENABLE, Action.UNFREEZE, Action.STANDBY)) {
            assertFails("web is starting on n2 (id 2). The command has waited 80 s", begin(1, action, 3));
        }
        cluster.node(2).report("web", progress(Phase.RUNNING, 500_000, "", "No address."));
        cluster.advance(500);
        assertFails("No address. The command has waited 30 s", begin(1, Action.MOVE, 2));
    }

    @Test
    void moveFailsWithTheReasonWhenTheDestinationGivesUp() {
        cluster.node(2).started = progress(Phase.STARTING, 0, "", "");
        var result = begin(3, Action.MOVE, 2);
        cluster.millisUntilOwner("web", 2);
        giveUp(2);
        assertFails("It has not started on n2 (id 2). Last failure on n2 (id 2): exited with status 7.", result);
        assertOwners(1);
    }

    @Test
    void standbyFailsWhenAllOtherNodesHaveGivenUp() {
        cluster.node(2).started = progress(Phase.STARTING, 0, "", "");
        cluster.node(3).started = progress(Phase.STARTING, 0, "", "");
        var result = begin(1, Action.STANDBY, 1);
        cluster.millisUntilOwner("web", 2);
        giveUp(2);
        assertFalse(result.isDone());
        giveUp(3);
        assertFails("It has failed there repeatedly.", result);
    }

    @Test
    void standbyWaitsForAStopAlthoughAnotherSingletonIsDown() {
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            cluster.node(nodeId).exit("db", LocalState.ABSENT);
        }
        cluster.node(1).exit("db", new LocalState(Availability.UNAVAILABLE, false));
        cluster.node(1).stops = false;
        cluster.advance(500);
        var result = begin(3, Action.STANDBY, 1);
        cluster.advance(2000);
        assertFalse(result.isDone());
        exit(1, READY);
        assertFails("The singleton db ", result);
        assertFalse(cluster.owners("web").isEmpty() || cluster.owners("web").contains(1));
    }

    @Test
    void requestsFailWhenTheOwnerCannotReleaseTheInstance() {
        cluster.node(1).stops = false;
        cluster.node(1).report("web", progress(Phase.STOPPING, 500_000, "The mount is busy.", ""));
        assertFails("is stopping on n1 (id 1). The mount is busy. The change stays", begin(3, Action.MOVE, 2));
        assertFails("The mount is busy. The change stays", begin(3, Action.DISABLE, 0));
        assertOwners(1);
    }

    @Test
    void onlyTheLastOwnerStartsAFrozenSingletonAndOnlyOnce() {
        request(1, Action.MOVE, 3);
        request(1, Action.FREEZE, 0);
        exit(3, READY);
        cluster.node(1).requestFrozenStart("web");
        cluster.advance(SETTLE_MILLIS);
        assertOwners();
        assertTrue(cluster.node(1)
                .placement()
                .status()
                .reasonNotToStartFrozen("web")
                .contains("which is n3"));
        assertEquals("", cluster.node(3).placement().status().reasonNotToStartFrozen("web"));
        cluster.node(3).requestFrozenStart("web");
        cluster.advance(500);
        assertOwners(3);
        exit(3, READY);
        cluster.advance(SETTLE_MILLIS);
        assertOwners();
    }

    @Test
    void frozenSingletonStartsNeitherWithoutQuorumNorOnAnEarlierOwner() {
        request(1, Action.FREEZE, 0);
        settle(2, 1, 1);
        assertEquals(
                "This node has no quorum.", cluster.node(1).placement().status().reasonNotToStartFrozen("web"));
        cluster.node(1).requestFrozenStart("web");
        request(2, Action.UNFREEZE, 0);
        request(2, Action.FREEZE, 0);
        exit(2, READY);
        settle(1, 1, 1);
        assertOwners();
    }

    @Test
    void reportCarriesTheProgressAndTheResources() throws IOException {
        Progress progress = new Progress(Phase.STOPPING, 7, "x\n".repeat(50_000), "busy", "address", true);
        PlacementReport report = TestReports.of(
                9,
                false,
                Map.of(),
                Set.of(),
                report(MaintenanceModes.NONE).maintenance(),
                Map.of("web", progress),
                Map.of("web", new Resources(List.of("a.mount"), 6000, Resources.Fencing.ABANDONED)));
        assertEquals(report, PlacementReport.decode(report.encode()));
    }

    @Test
    void nodeThatWasOffDoesNotStartADisabledSingleton() {
        settle(0, 1, 1);
        request(3, Action.DISABLE, 0);
        assertOwners();
        settle(0, 0, 0);
        cluster.partition(1, 1, 0);
        cluster.node(2).setJoined(false);
        cluster.advance(20 * SETTLE_MILLIS);
        assertEquals(
                "It may be disabled or frozen, so this node waits for the maintenance modes of n2. Start the bundle"
                        + " carousel.service.sam there, or run \"carousel cluster enable web --force\" to start it anyway.",
                web(cluster.node(1).placement().status().all()).waitReason());
        cluster.node(2).setJoined(true);
        cluster.advance(SETTLE_MILLIS);
        assertOwners();
        assertEquals(Set.of("web"), stored(1).disabled());
        assertEquals(1, web(request(1, Action.ENABLE, 0)).ownerNodeId());
    }

    @Test
    void onlySupervisorOfARingDoesNotWaitForTheModesOfDaemons() {
        settle(0, 0, 0);
        cluster.daemonIds = Set.of(2, 3);
        settle(1, 1, 1);
        assertOwners(1);
    }

    @Test
    void forcedEnableStartsOnlyItsSingletonAndOnlyUntilTheNextGap() {
        settle(0, 0, 0);
        cluster.partition(1, 1, 0);
        cluster.node(2).setJoined(false);
        cluster.advance(SETTLE_MILLIS);
        assertFails("do not respond: n2", begin(1, Action.ENABLE, 0));
        assertFails("modes of n2", cluster.node(1).request(new MaintenanceRequest(Action.UNFREEZE, "web", 0, true)));
        assertOwners();

        await(cluster.node(1).request(new MaintenanceRequest(Action.ENABLE, "web", 0, true)));
        cluster.advance(SETTLE_MILLIS);
        assertOwners(1);
        assertEquals(List.of(), cluster.owners("db"));

        settle(1, 2, 0);
        settle(1, 1, 0);
        assertOwners();
    }

    @Test
    void reportCarriesTheRingAndTheOverrides() throws IOException {
        var modes = new PlacementReport.Modes(MaintenanceModes.NONE, true, false, true, 8, Set.of("web"));
        PlacementReport report = TestReports.of(9, false, Map.of(), Set.of(), modes, Map.of(), Map.of());
        ByteBuffer released = ByteBuffer.wrap(HexFormat.of()
                .parseHex("01000000000000000900000000000000" + "01000100000000" + "0000000000000008000100037765620000"
                        + "0000000000000000"));

        assertEquals(released, report.encode());
        assertEquals(report, PlacementReport.decode(released));
    }

    @Test
    void frozenSingletonIsNeitherMovedNorRestarted() {
        request(2, Action.FREEZE, 0);
        for (Action action : List.of(Action.STANDBY, Action.DISABLE, Action.MOVE)) {
            assertFails("web is frozen", begin(2, action, 1));
        }
        await(cluster.node(2).request(new MaintenanceRequest(Action.STANDBY, "", 1, true)));
        cluster.advance(SETTLE_MILLIS);
        assertOwners(1);
        exit(1, READY);
        cluster.advance(SETTLE_MILLIS);
        assertOwners();
        assertEquals(2, web(request(1, Action.UNFREEZE, 0)).ownerNodeId());
    }

    @Test
    void frozenSingletonStopsWhenItsNodeIsCutOffAndStartsElsewhereOnlyWhenUnfrozen() {
        request(2, Action.FREEZE, 0);
        settle(2, 1, 1);
        assertOwners();
        assertEquals(2, web(request(3, Action.UNFREEZE, 0)).ownerNodeId());
        settle(1, 1, 1);
        assertOwners(2);
    }

    @Test
    void unfreezingJustAfterTheOwnerHangsWaitsForItsGuard() {
        request(2, Action.FREEZE, 0);
        cluster.node(1).freeze();
        cluster.partition(1, 1, 1);
        cluster.advance(SimulatedCluster.LEASE_MILLIS + 100);
        assertOwners(1);
        assertEquals(2, web(request(3, Action.UNFREEZE, 0)).ownerNodeId());
        assertOwners(2);
    }

    @Test
    void interruptedRequestOfAMinorityLosesAgainstALaterOne() {
        cluster.node(1).hasDisk = false;
        var interrupted = begin(3, Action.STANDBY, 2);
        settle(1, 1, 2);
        assertFails("The change may still take effect", interrupted);
        cluster.node(1).hasDisk = true;
        cluster.node(1).updateBundle();
        request(1, Action.UNSTANDBY, 2);
        settle(1, 1, 1);
        assertEquals(MaintenanceState.NONE, stored(3));
    }

    @Test
    void concurrentRequestsForDifferentModesBothTakeEffect() {
        var first = begin(1, Action.STANDBY, 3);
        var second = begin(2, Action.DISABLE, 0);
        await(first);
        await(second);
        assertEquals(new MaintenanceState(Set.of(3), Set.of("web"), Set.of(), Map.of()), stored(3));
    }

    @Test
    void rejectsRequestsThatCannotHaveTheirEffect() {
        assertFails("There is no node with the id 4. The nodes are n1, n2, n3.", begin(1, Action.STANDBY, 4));
        assertFails(
                "The singletons are: db, web.",
                cluster.node(1).request(new MaintenanceRequest(Action.ENABLE, "wbe", 0, false)));
        exit(2, LocalState.ABSENT);
        assertFails("n2 (id 2), because it is missing, stopped or failing there", begin(1, Action.MOVE, 2));
        settle(1, 1, 2);
        assertFails("not reachable", begin(1, Action.MOVE, 3));
        assertFails("no quorum", begin(3, Action.DISABLE, 0));
        settle(1, 1, 1);
        assertEquals(MaintenanceState.NONE, stored(3));
        request(1, Action.STANDBY, 3);
        assertFails("carousel cluster unstandby n3", begin(1, Action.MOVE, 3));
    }

    @Test
    void namesRingMembersThatCannotStoreTheChange() {
        cluster.node(3).setJoined(false);
        cluster.advance(500);
        assertFails("their supervisors do not respond: n3", begin(1, Action.DISABLE, 0));
        assertEquals(MaintenanceState.NONE, stored(1));
        cluster.node(3).setJoined(true);
        cluster.node(2).hasDisk = false;
        assertFails("have not stored the change: n2", begin(1, Action.DISABLE, 0));
    }

    @Test
    void nodeWithOutdatedModesGetsNoAcknowledgementForADisabledSingleton() {
        request(1, Action.DISABLE, 0);
        long token = 1L << 50;
        Entry claiming = new Entry(Availability.READY, token, false, 0, false, 0);
        cluster.node(3).freeze();
        Placement placement = cluster.node(1).placement();
        PlacementReport.Modes outdated = new PlacementReport.Modes(
                MaintenanceModes.NONE,
                true,
                true,
                false,
                placement.view().quorum().ring().sequence(),
                Set.of());
        placement.delivered(
                3, TestReports.of(token, false, Map.of("web", claiming), Set.of(), outdated, Map.of(), Map.of()));
        cluster.advance(500);
        PlacementReport own = Objects.requireNonNull(placement.view().reports().get(1));
        assertEquals(token, own.highestToken());
        assertFalse(own.acknowledged().contains(new Claim(3, token)));
    }

    @Test
    void aWitnessKeepsTheModesButNeitherChangesThemNorRunsASingleton() {
        for (int id = 1; id <= 3; id++) {
            Placement placement = cluster.node(id).placement();
            placement.configure(new PlacementSettings(
                    id, Set.of(1, 2, 3), placement.view().settings().names(), Set.of(3), true));
        }
        cluster.advance(SETTLE_MILLIS);
        assertFails("is a witness and never runs a service", begin(1, Action.MOVE, 3));
        assertFails("standby does not apply", begin(1, Action.STANDBY, 3));
        assertFails("This node is a witness", begin(3, Action.DISABLE, 0));
        request(1, Action.STANDBY, 2);
        assertEquals(Set.of(2), stored(3).standbyNodeIds());
        exit(1, LocalState.ABSENT);
        assertOwners();
    }

    @Test
    void modesOfARemovedNodeOrSingletonDoNotLinger() {
        request(1, Action.MOVE, 3);
        request(1, Action.STANDBY, 3);
        request(1, Action.DISABLE, 0);
        settle(1, 1, 0);
        cluster.node(1).placement().configure(new PlacementSettings(1, Set.of(1, 2), NodeNames.NONE));
        cluster.node(1).exit("web", null);
        cluster.node(2).exit("web", null);
        cluster.advance(500);
        request(2, Action.ENABLE, 0);
        assertEquals(MaintenanceState.NONE, stored(2));
    }

    @Test
    void decodesModesAndRejectsDamagedOnes() throws IOException {
        MaintenanceModes modes = MaintenanceModes.of(Mode.standby(-1), new Setting(1, 9));
        PlacementReport report = report(modes);
        assertEquals(report, PlacementReport.decode(report.encode()));
        for (int length = 0; length < report.encode().limit(); length++) {
            ByteBuffer truncated = report.encode().limit(length);
            assertThrows(IOException.class, () -> PlacementReport.decode(truncated));
        }
        for (MaintenanceModes invalid : List.of(
                MaintenanceModes.of(Mode.standby(1), new Setting(1, 10)),
                MaintenanceModes.of(new Mode(Kind.STANDBY, "4294967296"), new Setting(1, 9)),
                MaintenanceModes.of(new Mode(Kind.FROZEN, "a\nb"), new Setting(1, 9)))) {
            assertThrows(
                    IOException.class,
                    () -> PlacementReport.decode(report(invalid).encode()));
        }
    }

    private static PlacementReport report(MaintenanceModes modes) {
        return TestReports.of(
                9,
                false,
                Map.of(),
                Set.of(),
                new PlacementReport.Modes(modes, true, false, true, 8, Set.of()),
                Map.of(),
                Map.of());
    }

    @Test
    void fileKeepsTheModesAndDetectsDamage(@TempDir Path directory) throws IOException {
        MaintenanceFile file = new MaintenanceFile(directory);
        assertEquals(MaintenanceModes.NONE, file.read());
        MaintenanceModes modes = MaintenanceModes.of(new Mode(Kind.PREFERRED, "web"), new Setting(3, 77));
        file.write(modes).join();
        assertEquals(modes, file.read());
        Path path = directory.resolve(".maintenance");
        byte[] bytes = Files.readAllBytes(path);
        for (int index = 0; index < bytes.length; index++) {
            byte[] flipped = bytes.clone();
            flipped[index] ^= 1;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(bytes, index))) {
                Files.write(path, damaged);
                assertTrue(
                        assertThrows(IOException.class, file::read).toString().contains("from another node"));
            }
        }
    }

    @Test
    void disableWaitsUntilAnAbsentOwnerHasStopped() {
        cluster.partition(2, 1, 1);
        Placement placement = cluster.node(2).placement();
        for (int millis = 0; placement.view().quorum().members().size() != 2 && millis < SETTLE_MILLIS; millis += 10) {
            cluster.advance(10);
        }
        request(2, Action.DISABLE, 0);
        assertEquals(Optional.empty(), placement.awaitedNode("web"));
        assertOwners();
    }
}
