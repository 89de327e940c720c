package carousel.service.sam.internal.singleton.placement;

import static carousel.service.sam.internal.singleton.placement.SimulatedCluster.LEASE_MILLIS;
import static carousel.service.sam.internal.singleton.placement.SimulatedCluster.NAMES;
import static carousel.service.sam.internal.singleton.placement.SimulatedCluster.SETTLE_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceRequest.Action;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.common.log.Futures;
import carousel.itest.doubles.Seeds;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.TakeoverDelay;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the placement in a {@link SimulatedCluster}. {@code ./carousel explore singletons} runs more random histories. */
class PlacementTest {
    private static final PlacementReport.Modes NO_MODES =
            new PlacementReport.Modes(MaintenanceModes.NONE, true, true, false, 4, Set.of());
    private static final LocalState READY = new LocalState(Availability.READY, false);
    private static final LocalState CRASH_LOOP = new LocalState(Availability.READY, true);

    private static final LocalState UNFIT = new LocalState(
            Availability.READY, false, new Progress(Phase.DOWN, 0, "", "", "It has no address.", false), 0, true);

    private SimulatedCluster cluster = new SimulatedCluster(3, new Random(1));
    private boolean hasMaintenance;
    private boolean losesModes;
    private long completedRequests;
    private long frozenStarts;

    private void settle(int... sides) {
        cluster.partition(sides);
        cluster.advance(SETTLE_MILLIS);
    }

    /** Starts all nodes, with the applications on node 1. */
    private void start(int size) {
        cluster = new SimulatedCluster(size, new Random(1));
        startAll(size);
    }

    private void startAll(int size) {
        settle(IntStream.generate(() -> 1).limit(size).toArray());
        for (LocalState state : List.of(LocalState.ABSENT, READY)) {
            IntStream.rangeClosed(2, size).forEach(id -> exit(id, state));
        }
        assertOwners(1);
    }

    /** Changes a node's state, and waits for much less than the takeover delay. */
    private void exit(int nodeId, LocalState state) {
        cluster.node(nodeId).exit("web", state);
        cluster.advance(500);
    }

    private void assertOwners(Integer... nodeIds) {
        assertEquals(List.of(nodeIds), cluster.owners("web"));
    }

    private String waitReason(int nodeId) {
        return Objects.requireNonNull(
                        cluster.node(nodeId).placement().status().all().get("web"))
                .waitReason();
    }

    @Test
    @Tag("long")
    void neverRunsTwoInstancesAndTokensRise() {
        int seeds = 100;
        simulate(seeds, each -> each.guarantee = Guarantee.LEASE);
        simulate(seeds, each -> each.guarantee = Guarantee.TIMEOUTS);
        simulate(seeds, each -> each.node(1).storedSequence = 1L << 28);
        simulate(seeds, each -> each.node(1).storedSequence = 1L << 62);
    }

    @Test
    @Tag("long")
    void neverRunsTwoInstancesAndObeysCompletedMaintenanceRequests() {
        hasMaintenance = true;
        int seeds = 33;
        simulate(seeds, each -> each.guarantee = Guarantee.LEASE);
        simulate(seeds, each -> each.guarantee = Guarantee.TIMEOUTS);
        simulate(seeds, each -> each.node(1).storedSequence = 1L << 62);
        if (Seeds.areComplete()) {
            assertTrue(completedRequests > 3L * seeds, completedRequests + " requests have completed");
            assertTrue(frozenStarts > seeds / 4, frozenStarts + " frozen singletons have started");
        }
    }

    @Test
    @Tag("long")
    void simulationFindsAForbiddenStartIfNodesLoseTheirModes() {
        hasMaintenance = true;
        losesModes = true;
        AssertionError failure = assertThrows(AssertionError.class, () -> simulate(100, each -> {}));
        assertTrue(failure.toString().contains("although"), failure.toString());
    }

    @Test
    @Tag("long")
    void simulationFindsTwoInstancesIfTheDelayIgnoresTheOverlap() {
        assertFindsTwoInstances(each -> {
            each.guarantee = Guarantee.TIMEOUTS;
            each.assumedSkewMillis = 0;
        });
    }

    @Test
    @Tag("long")
    void simulationFindsTwoInstancesIfTheGuardIsLate() {
        assertFindsTwoInstances(each -> each.guardStopMillis += 1500);
    }

    @Test
    void neverStartsBeforeTheWatchdogHasResetANodeThatKeepsItsMount() {
        int seeds = 33;
        for (Guarantee guarantee : List.of(Guarantee.LEASE, Guarantee.TIMEOUTS)) {
            simulate(seeds, each -> {
                each.guarantee = guarantee;
                each.watchdogMillis = 6000;
            });
        }
    }

    @Test
    @Tag("long")
    void simulationFindsTwoInstancesIfTheDelayIgnoresTheWatchdog() {
        assertFindsTwoInstances(each -> {
            each.watchdogMillis = 6000;
            each.reportsWatchdog = false;
        });
    }

    @Test
    void onlyASingletonWithAMountWaitsForTheWatchdog() {
        cluster.watchdogMillis = 6000;
        startAll(3);
        assertEquals(List.of(1), cluster.owners("db"));
        cluster.partition(0, 1, 1);
        cluster.millisUntilOwner("web", 2);
        long millis = cluster.millisUntilOwner("db", 2);
        assertTrue(millis > 4400 && millis < 5400, millis + " ms");
    }

    @Test
    void renamedSingletonWaitsForTheInstanceThatHasItsUnits() {
        start(3);
        Placement renamed = cluster.node(2).placement();
        renamed.setResources(Map.of("sql", new Resources(List.of("db.mount"), 0)));
        renamed.localChanged(Map.of("sql", READY), Set.of());
        cluster.advance(SETTLE_MILLIS);
        assertEquals(List.of(), cluster.owners("sql"));
        cluster.node(3).exit("db", null);
        cluster.node(1).exit("db", null);
        cluster.millisUntilOwner("sql", 2);
    }

    @Test
    void copyOfTheOwnerNeverCausesASecondInstance() {
        for (int seed : Seeds.range(0, 36)) {
            runCopies(seed, true);
        }
    }

    @Test
    void simulationFindsTwoInstancesIfACopyPassesForARestart() {
        AssertionError failure = assertThrows(AssertionError.class, () -> runCopies(0, false));
        assertTrue(failure.toString().contains("displaced machine"), failure.toString());
    }

    private void runCopies(int seed, boolean reportsHostIds) {
        Random random = new Random(seed);
        int size = 3 + seed % 3;
        int[] whole = IntStream.generate(() -> 1).limit(size).toArray();
        cluster = new SimulatedCluster(size, random);
        cluster.reportsHostIds = reportsHostIds;
        cluster.guarantee = seed % 2 == 0 ? Guarantee.LEASE : Guarantee.TIMEOUTS;
        cluster.watchdogMillis = seed % 4 < 2 ? 0 : 6000;
        settle(whole);
        for (int round = 0; round < 5; round++) {
            int owner = cluster.owners(NAMES.get(random.nextInt(NAMES.size()))).get(0);
            cluster.bootCopy(owner);
            cluster.advance(random.nextInt(random.nextBoolean() ? 60 : 3000));
            switch (random.nextInt(5)) {
                case 0 -> cluster.bootCopy(owner);
                case 1 -> cluster.node(owner).updateBundle();
                case 2 -> cluster.node(1 + random.nextInt(size)).endSession();
                case 3 -> cluster.partition(random.ints(size, 1, 3).toArray());
                default -> {}
            }
            cluster.advance(SETTLE_MILLIS);
            settle(whole);
            NAMES.forEach(name -> assertEquals(1, cluster.owners(name).size(), "Seed " + seed + ": " + name));
        }
    }

    private void assertFindsTwoInstances(Consumer<SimulatedCluster> mistake) {
        AssertionError failure = assertThrows(AssertionError.class, () -> simulate(100, mistake));
        assertTrue(failure.toString().contains("second instance"), failure.toString());
    }

    private void simulate(int seeds, Consumer<SimulatedCluster> setup) {
        for (int seed : Seeds.range(0, seeds)) {
            Random random = new Random(seed);
            int size = 2 + seed % 4;
            cluster = new SimulatedCluster(size, random);
            setup.accept(cluster);
            try {
                runHistory(size, random);
            } catch (AssertionError e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private void runHistory(int size, Random random) {
        int[] whole = IntStream.generate(() -> 1).limit(size).toArray();
        cluster.partition(whole);
        for (int step = 0; step < 40; step++) {
            SimulatedCluster.Node node = cluster.node(1 + random.nextInt(size));
            String name = NAMES.get(random.nextInt(NAMES.size()));
            if (hasMaintenance) {
                requestMaintenance(name, size, random);
            }
            switch (random.nextInt(15)) {
                case 0, 1 -> cluster.partition(random.ints(size, 1, 3).toArray());
                case 2 -> cluster.partition(random.ints(size, 0, 3).toArray());
                case 3 -> cluster.partition(whole);
                case 4 -> node.setJoined(random.nextBoolean());
                case 5 -> node.updateBundle();
                case 6 -> node.exit(name, random.nextBoolean() ? LocalState.ABSENT : null);
                case 7 -> cluster.owners(name).forEach(id -> cluster.node(id).exit(name, CRASH_LOOP));
                case 8 -> freezeOwner(name, size, random);
                case 9 -> node.endSession();
                case 10, 11 -> { // a partition while claims and acknowledgements are in flight
                    cluster.owners(name).forEach(id -> cluster.node(id).exit(name, CRASH_LOOP));
                    cluster.partition(random.ints(size, 1, 3).toArray());
                }
                case 12 -> node.exit(name, UNFIT);
                default -> node.exit(name, READY);
            }
            cluster.advance(random.nextInt(random.nextBoolean() ? 60 : 15_000));
        }
        cluster.partition(whole);
        NAMES.forEach(name -> cluster.node(size).exit(name, READY));
        // A minority of the supervisors may wait for the modes of the others.
        IntStream.rangeClosed((size + 1) / 2, size)
                .forEach(id -> cluster.node(id).setJoined(true));
        cluster.advance(SETTLE_MILLIS);
        if (hasMaintenance) {
            completedRequests += cluster.oracle.completedRequests();
            frozenStarts += cluster.oracle.frozenStarts();
            endMaintenance(size);
        }
        NAMES.forEach(name -> assertEquals(1, cluster.owners(name).size(), "Instances of " + name + " at the end"));
    }

    /** Makes a random request, which may be in flight during the next fault. Sometimes all nodes lose power. */
    private void requestMaintenance(String name, int size, Random random) {
        List<Action> actions = List.of(Action.values());
        Action action = actions.get(random.nextInt(actions.size()));
        Futures.ignore(cluster.node(1 + random.nextInt(size))
                .request(new MaintenanceRequest(action, name, 1 + random.nextInt(size), false)));
        cluster.advance(random.nextInt(random.nextBoolean() ? 100 : 3000));
        if (random.nextInt(3) == 0) { // administrators try to start it everywhere, and the next fault hits the claim
            cluster.owners(name).forEach(id -> cluster.node(id).exit(name, READY));
            IntStream.rangeClosed(1, size).forEach(id -> cluster.node(id).requestFrozenStart(name));
            cluster.advance(random.nextInt(200));
        }
        if (random.nextInt(10) == 0) {
            cluster.partition(new int[size]);
            for (int id = 1; losesModes && id <= size; id++) {
                cluster.node(id).storedModes = MaintenanceModes.NONE;
            }
            cluster.partition(new int[size]);
            cluster.partition(random.ints(size, 0, 2).toArray());
        }
        if (random.nextInt(5) == 0) {
            returnAmongSilentNodes(name, size, random);
        }
    }

    /** Lets a node miss a request, and return to a ring in which most supervisors stay stopped for a long time. */
    private void returnAmongSilentNodes(String name, int size, Random random) {
        int absentId = 1 + random.nextInt(size);
        int[] sides = IntStream.generate(() -> 1).limit(size).toArray();
        sides[absentId - 1] = random.nextBoolean() ? 0 : 2;
        cluster.partition(sides);
        IntStream.rangeClosed(1, size).forEach(id -> cluster.node(id).setJoined(true));
        cluster.advance(SimulatedCluster.SKEW_MILLIS);
        Action action = random.nextBoolean() ? Action.DISABLE : Action.FREEZE;
        Futures.ignore(cluster.node(1 + absentId % size).request(new MaintenanceRequest(action, name, 0, false)));
        cluster.advance(random.nextInt(SETTLE_MILLIS));
        IntStream.rangeClosed(1, size)
                .forEach(id -> cluster.node(id).setJoined(id == absentId || random.nextInt(4) == 0));
        sides[absentId - 1] = 1;
        settle(sides);
        IntStream.rangeClosed(1, size).forEach(id -> cluster.node(id).setJoined(true));
    }

    /** Checks that all nodes have stored the same modes, and turns them off. */
    private void endMaintenance(int size) {
        IntStream.rangeClosed(1, size).forEach(id -> cluster.node(id).setJoined(true));
        cluster.advance(SETTLE_MILLIS);
        List<MaintenanceRequest> requests = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            assertEquals(cluster.node(1).storedModes, cluster.node(id).storedModes);
            requests.add(new MaintenanceRequest(Action.UNSTANDBY, "", id, false));
        }
        for (String name : NAMES) {
            requests.add(new MaintenanceRequest(Action.ENABLE, name, 0, false));
            requests.add(new MaintenanceRequest(Action.UNFREEZE, name, 0, false));
        }
        // A request fails if another mode still prevents the start, so only the second round must succeed.
        requests.forEach(request -> Futures.ignore(cluster.node(1).request(request)));
        cluster.advance(SETTLE_MILLIS);
        var results = requests.stream().map(cluster.node(1)::request).toList();
        cluster.advance(SETTLE_MILLIS);
        results.forEach(
                result -> assertEquals(1, result.thenApply(statuses -> 1).getNow(0), "Completed requests"));
    }

    /** Freezes the owner, perhaps just after it has left the group, and later powers it off. */
    private void freezeOwner(String name, int size, Random random) {
        int[] sides = IntStream.generate(() -> 1).limit(size).toArray();
        cluster.partition(sides);
        cluster.advance(SimulatedCluster.SKEW_MILLIS);
        if (size == 2) {
            return; // an administrator decides
        }
        for (int owner : cluster.owners(name)) {
            cluster.node(owner).setJoined(random.nextBoolean());
            cluster.advance(random.nextInt(2000));
            cluster.node(owner).freeze();
            cluster.partition(sides);
            cluster.advance(SETTLE_MILLIS);
            sides[owner - 1] = 0;
            cluster.partition(sides);
        }
    }

    private void assertStartsAfter(int nodeId, long delayMillis) {
        long millis = cluster.millisUntilOwner("web", nodeId);
        assertTrue(millis >= delayMillis && millis < delayMillis + 300, millis + " ms, expected " + delayMillis);
    }

    @Test
    void successorWaitsOnlyForTheStopTimeAfterAQuorateRingWithoutTheOwner() {
        for (int size : new int[] {3, 16}) {
            start(size);
            cluster.node(size).setJoined(false); // a witness
            cluster.advance(SETTLE_MILLIS);
            cluster.partition(
                    IntStream.range(0, size).map(index -> Math.min(index, 1)).toArray());
            assertStartsAfter(2, LEASE_MILLIS + 2710);
        }
    }

    @Test
    void successorWaitsForTheLeaseOfAnOwnerThatIsStillInTheRing() {
        start(3);
        cluster.node(1).setJoined(false);
        assertStartsAfter(2, TakeoverDelay.millisAfter(LEASE_MILLIS));
    }

    @Test
    void unrelatedChangesDoNotRestartTheDelay() {
        start(5);
        cluster.node(4).setJoined(false);
        settle(1, 1, 1, 1, 0);
        cluster.partition(1, 1, 1, 0, 0);
        cluster.advance(LEASE_MILLIS);
        exit(1, LocalState.ABSENT);
        assertOwners(2);
    }

    @Test
    void newSupervisorWaitsForAllAbsentNodes() {
        start(3);
        cluster.node(3).setJoined(false);
        cluster.advance(SETTLE_MILLIS);
        cluster.node(2).updateBundle();
        cluster.node(1).exit("web", LocalState.ABSENT);
        assertEquals("n3 (id 3) is absent, and may still run it.", waitReasonAfter(200, 2));
        assertStartsAfter(2, TakeoverDelay.millisAfter(LEASE_MILLIS) - 200);
    }

    private String waitReasonAfter(long millis, int nodeId) {
        cluster.advance(millis);
        return waitReason(nodeId);
    }

    @Test
    void successorWaitsForTheOverlapIfThePreviousRingHadNoLease() {
        cluster.guarantee = Guarantee.TIMEOUTS;
        startAll(3);
        cluster.guarantee = Guarantee.LEASE;
        cluster.partition(0, 1, 1);
        while (waitReason(2).isEmpty()) {
            cluster.advance(1);
        }
        assertStartsAfter(2, TakeoverDelay.millisAfter(SimulatedCluster.SKEW_MILLIS) - 50);
    }

    @Test
    void tokensRiseAcrossJumpsOfTheRingSequenceNumberWithResetClocks() {
        start(3);
        long[] sequences = {(1L << 29) - 12, 1L << 30, 1L << 31, 1L << 32, 1L << 40, 1L << 62, Long.MAX_VALUE - 99};
        for (long sequence : sequences) {
            for (int down = 1; down <= 3; down++) {
                settle(0, 0, 0);
                for (int id = 1; down == 1 && id <= 3; id++) {
                    cluster.node(id).storedSequence = sequence;
                }
                cluster.epochSeconds -= 50_000_000;
                settle(down == 1 ? 0 : 1, down == 2 ? 0 : 1, down == 3 ? 0 : 1);
                assertOwners(down == 1 ? 2 : 1);
            }
        }
    }

    @Test
    void largeTokenIsUsedOnlyWhenAllMembersHaveStoredIt() {
        cluster.node(1).storedSequence = 1L << 40;
        startAll(3);
        cluster.node(3).hasDisk = false;
        exit(1, READY);
        cluster.advance(SETTLE_MILLIS);
        assertOwners();
    }

    @Test
    void startsNothingWhenTheTokensAreExhausted() {
        start(3);
        cluster.node(1)
                .placement()
                .delivered(
                        2,
                        TestReports.of(
                                FencingTokens.MAX_TOKEN, false, Map.of(), Set.of(), NO_MODES, Map.of(), Map.of()));
        exit(1, READY);
        assertOwners();
        assertTrue(waitReason(1).startsWith("The fencing tokens have reached their limit"), waitReason(1));
    }

    @Test
    void movesToTheMajorityAndStaysThere() {
        start(3);
        settle(2, 1, 1);
        assertOwners(2);
        assertEquals("This node has no quorum.", waitReason(1));
        settle(1, 1, 1);
        exit(2, READY);
        assertOwners(2);
    }

    @Test
    void ownerStopsWhenItsSessionEndsAndRunsTheApplicationAgainAfterRejoining() {
        start(3);
        exit(2, LocalState.ABSENT);
        exit(3, LocalState.ABSENT);
        cluster.node(1).endSession();
        assertEquals(List.of(1), cluster.owners("web"));
        for (int millis = 0; !cluster.owners("web").isEmpty(); millis++) {
            assertTrue(millis < InstanceLease.STOP_MILLIS + 50, "The instance is still running");
            cluster.advance(1);
        }
        cluster.advance(SETTLE_MILLIS);
        assertOwners(1);
    }

    @Test
    void startsNothingUntilEveryMemberHasAcknowledgedTheClaim() {
        start(3);
        cluster.node(3).freeze();
        exit(1, READY);
        assertOwners();
    }

    @Test
    void cleanStopNeedsNoTakeoverDelay() {
        start(3);
        cluster.node(1).handOver();
        assertOwners(2);
        exit(2, READY);
        assertOwners(2);
    }

    @Test
    void stoppingNodeLetsNoSuccessorStartThatNeedsItsVote() {
        start(3);
        Placement leaving = cluster.node(1).placement();
        leaving.leave(true);
        cluster.node(1).exit("db", READY);
        exit(1, READY);
        assertOwners();
        assertFalse(leaving.isHandedOver(), "the votes are unknown");
        leaving.setVotes(members -> false);
        cluster.advance(500);
        assertOwners();
        assertTrue(leaving.isHandedOver());
        leaving.setVotes(members -> true);
        cluster.advance(500);
        assertOwners(2);
    }

    @Test
    void failoverPrefersAProvenSpareButStillTriesAnother() {
        start(3);
        cluster.node(3).placement().setFacts(new LocalFacts(Set.of("web"), false, 0));
        exit(3, READY);
        exit(1, LocalState.ABSENT);
        assertOwners(3);
        exit(3, LocalState.ABSENT);
        assertOwners(2);
    }

    @Test
    void stoppingNodeKeepsItsVoteForAnOwnerThatIsAlsoStopping() {
        start(3);
        cluster.node(1).placement().leave(true);
        cluster.node(2).placement().leave(true);
        cluster.node(2).placement().setVotes(members -> false);
        cluster.advance(200);
        assertOwners(1);
        assertFalse(cluster.node(2).placement().isHandedOver());
        cluster.node(1).exit("db", READY);
        exit(1, READY);
        assertTrue(cluster.node(2).placement().isHandedOver());
    }

    @Test
    void unfitNodeRunsTheSingletonOnlyIfAllAreUnfit() {
        start(3);
        exit(2, UNFIT);
        assertTrue(hasSuccessor(1));
        exit(1, UNFIT);
        assertOwners(3);
        assertFalse(hasSuccessor(3));
        exit(3, UNFIT);
        assertOwners(3);
        exit(1, READY);
        assertTrue(hasSuccessor(3));
        exit(2, new LocalState(Availability.UNCOORDINATED, false));
        assertFalse(hasSuccessor(3));
    }

    private boolean hasSuccessor(int nodeId) {
        return cluster.node(nodeId).placement().view().hasSuccessor("web");
    }

    @Test
    void crashLoopVisitsAllNodesInTurn() {
        start(3);
        for (int turn = 0; turn < 6; turn++) {
            assertOwners(1 + turn % 3);
            exit(1 + turn % 3, CRASH_LOOP);
        }
    }

    @Test
    void tokensRiseAfterAPowerLossWithoutTheOwnerAndWithResetClocks() {
        start(3);
        settle(0, 0, 0);
        cluster.epochSeconds = 0;
        settle(0, 1, 1);
        assertOwners(2);
    }

    @Test
    void waitsForANodeThatRunsTheApplicationWithoutSingleton() {
        start(3);
        exit(3, new LocalState(Availability.UNCOORDINATED, false));
        exit(1, READY);
        assertOwners();
        assertEquals("n3 (id 3) runs it without \"singleton: yes\", or has one of its mounts active.", waitReason(1));
        assertEquals(waitReason(1), waitReason(3));
        exit(3, READY);
        assertOwners(1);
    }

    @Test
    void twoNodeOwnerContinuesAloneButTheOtherNeedsConfirmation() {
        start(2);
        assertFalse(cluster.node(2).placement().takeOver("web"));
        settle(1, 2);
        exit(1, READY);
        assertOwners(1);
        settle(0, 2);
        assertOwners();
        assertTrue(waitReason(2).contains("carousel sam takeover web"));
        assertTrue(cluster.node(2).placement().takeOver("web"));
        cluster.advance(500);
        assertOwners(2);
    }

    @Test
    void twoNodePeerMayStartAloneAfterACleanStop() {
        start(2);
        exit(2, LocalState.ABSENT);
        cluster.node(1).handOver();
        settle(0, 1);
        exit(2, READY);
        assertOwners(2);
    }

    @Test
    void resumedNodeStopsItsOutdatedInstance() {
        start(3);
        long newer = 1L << 50;
        PlacementReport.Entry entry = new PlacementReport.Entry(Availability.BUSY, newer, true, newer, true, 0);
        cluster.node(1)
                .placement()
                .delivered(
                        2, TestReports.of(newer, false, Map.of("web", entry), Set.of(), NO_MODES, Map.of(), Map.of()));
        cluster.advance(0);
        assertOwners();
    }

    @Test
    void startsNothingAfterAnUnreadableReportOrWithoutAQuorumProvider() {
        start(3);
        cluster.node(1).placement().unreadable(3);
        exit(1, READY);
        assertOwners();
        assertEquals("n3 (id 3) has not reported its applications.", waitReason(1));
        start(1);
        cluster.hasQuorumProvider = false;
        settle(1);
        assertOwners();
    }

    @Test
    void keepsTheReportFormatOfRelease080() throws IOException {
        ByteBuffer released = ByteBuffer.wrap(HexFormat.of()
                .parseHex("010000000000000009010001000477c3a9620004425553590000000000000008"
                        + "0100000000000000070000000000000000060001ffffffff0000000000000005"
                        + "000001010000000000000000000000000400000000" + "0000000000000000"));
        PlacementReport report = TestReports.of(
                9,
                true,
                Map.of("wéb", new PlacementReport.Entry(Availability.BUSY, 8, true, 7, false, 6)),
                Set.of(new PlacementReport.Claim(-1, 5)),
                NO_MODES,
                Map.of(),
                Map.of());
        assertEquals(report, PlacementReport.decode(released));
        assertEquals(released, report.encode());
    }

    @Test
    void decodesReportsAndRejectsDamagedOnes() throws IOException {
        PlacementReport report = TestReports.of(
                9,
                true,
                Map.of("web", new PlacementReport.Entry(Availability.BUSY, 8, true, 7, false, 6)),
                Set.of(new PlacementReport.Claim(-1, 5)),
                NO_MODES,
                Map.of(),
                Map.of());
        assertEquals(report, PlacementReport.decode(report.encode()));
        for (int length = 0; length < report.encode().limit(); length++) {
            ByteBuffer truncated = report.encode().limit(length);
            assertThrows(IOException.class, () -> PlacementReport.decode(truncated));
        }
        assertThrows(
                IOException.class, () -> PlacementReport.decode(report.encode().put(0, (byte) 2)));
        for (long highestToken : new long[] {-1, 7, Long.MAX_VALUE}) {
            assertThrows(
                    IOException.class,
                    () -> PlacementReport.decode(report.encode().putLong(1, highestToken)));
        }
    }
}
