package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeNames;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Claim;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Modes;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on its own each rule by which the placement of node 1 excludes a second instance. Its peers are scripted. */
class OwnershipRulesTest implements Placement.Actions {
    private static final FailoverTimes LEASED = new FailoverTimes(Guarantee.LEASE, 3000, 3800, 3800, 0, 0);
    private static final FailoverTimes TWO_NODE = new FailoverTimes(Guarantee.NONE, 3000, 0, 4000, 0, 0);
    private static final Entry IDLE = new Entry(Availability.READY, 0, false, 0, false, 0);
    private static final Map<String, LocalState> READY = Map.of("web", new LocalState(Availability.READY, false));
    private static final long NEWER = 1L << 50;

    private final ManualLoop loop = new ManualLoop();
    private final List<String> actions = new ArrayList<>();
    private final List<PlacementReport> sent = new ArrayList<>();
    private final FencingTokens tokens = new FencingTokens(new AtomicLong(), 0, () -> 0);
    private QuorumState quorum = QuorumState.UNDECIDED;
    private Lease lease = new Lease(LEASED, Long.MAX_VALUE / 2, 4);
    private int delivered;
    private boolean usesDisk;
    private long startedToken;
    private long storingToken;
    private Map<String, Resources> peerResources = Map.of();
    private MaintenanceModes peerModes = MaintenanceModes.NONE;
    private final Placement placement = new Placement(
            new PlacementSettings(1, Set.of(1, 2, 3), NodeNames.NONE),
            loop,
            () -> quorum,
            () -> lease,
            tokens,
            new MaintenanceReplica(loop, tokens, MaintenanceModes.NONE, modes -> new CompletableFuture<>()),
            this);

    @Override
    public void send(PlacementReport report) {
        assertTrue(sent.size() < 100, "The placement keeps reporting");
        sent.add(report);
    }

    @Override
    public void start(String name, long token, Lease decided) {
        startedToken = token;
        actions.add("start");
    }

    @Override
    public void stop(String name, long token, long timeoutMillis, String reason) {
        actions.add("stop in " + timeoutMillis);
    }

    @Override
    public void store(long token) {
        storingToken = token;
    }

    @Override
    public void updated() {}

    @Override
    public boolean mayUseDiskOf(String name) {
        return usesDisk;
    }

    /** Delivers this node's own reports. */
    private void settle() {
        while (delivered < sent.size()) {
            placement.delivered(1, sent.get(delivered++));
        }
    }

    private void advance(long millis) {
        loop.advanceMillis(millis);
        settle();
    }

    /** Forms a quorate ring and a group of these nodes, which then report that they run nothing. */
    private void form(long sequence, Integer... nodes) {
        quorum = new QuorumState(true, true, new RingId(1, sequence), List.of(nodes));
        placement.groupChanged(Set.of(nodes), Set.of());
        Stream.of(nodes).skip(1).forEach(node -> report(node, IDLE));
        settle();
    }

    /** Lets this node claim the singleton among three nodes. */
    @BeforeEach
    void claim() {
        placement.localChanged(READY, Set.of());
        form(4, 1, 2, 3);
    }

    private void report(int node, Entry entry, Claim... acknowledged) {
        deliver(node, false, Map.of("web", entry), Set.of(acknowledged));
    }

    private void deliver(int node, boolean isLeaving, Map<String, Entry> entries, Set<Claim> acknowledged) {
        long highest = entries.values().stream()
                .mapToLong(each -> Math.max(each.claimToken(), each.newestToken()))
                .max()
                .orElse(0);
        Modes modes = new Modes(peerModes, true, true, false, quorum.ring().sequence(), Set.of());
        placement.delivered(
                node, TestReports.of(highest, isLeaving, entries, acknowledged, modes, Map.of(), peerResources));
        settle();
    }

    private static Entry claiming(long token) {
        return new Entry(Availability.READY, token, false, 0, false, 0);
    }

    private static Entry running(long token) {
        return new Entry(Availability.BUSY, token, true, token, true, 0);
    }

    private PlacementReport lastReport() {
        return sent.get(sent.size() - 1);
    }

    private Entry own() {
        return Objects.requireNonNull(lastReport().entries().get("web"));
    }

    private Claim ownClaim() {
        return new Claim(1, own().claimToken());
    }

    private void acknowledge(int... nodes) {
        IntStream.of(nodes).forEach(node -> report(node, IDLE, ownClaim()));
    }

    private void startInstance() {
        acknowledge(2, 3);
        assertActions("start");
    }

    private void exit() {
        placement.localChanged(READY, Set.of(startedToken));
        settle();
    }

    private void assertActions(String... expected) {
        assertEquals(List.of(expected), actions);
        actions.clear();
    }

    private String waitReason() {
        return Objects.requireNonNull(placement.status().all().get("web")).waitReason();
    }

    // ---- Rule 1: claims

    @Test
    void nodeThatUsesTheDiskAcknowledgesNoClaim() {
        usesDisk = true;
        report(2, claiming(NEWER));
        assertEquals(Set.of(), lastReport().acknowledged());
        usesDisk = false;
        advance(200);
        assertTrue(lastReport().acknowledged().contains(new Claim(2, NEWER)));
    }

    @Test
    void startNeedsTheAcknowledgementOfEveryMember() {
        acknowledge(2);
        assertActions();

        acknowledge(3);
        assertActions("start");
    }

    @Test
    void acknowledgementCountsOnlyForItsNodeAndToken() {
        acknowledge(2);

        report(3, IDLE, new Claim(2, own().claimToken()), new Claim(1, own().claimToken() - 1));

        assertActions();
    }

    @Test
    void acknowledgementDoesNotCountNextToAClaimOfItsSender() {
        acknowledge(2);

        report(3, claiming(7), ownClaim());

        assertActions();
    }

    @Test
    void acknowledgementsDoNotOutliveTheGroupThatGaveThem() {
        Claim earlier = ownClaim();
        acknowledge(2);

        placement.groupChanged(Set.of(1, 2, 3), Set.of(3));
        report(3, IDLE, earlier);
        assertActions();

        startInstance();
    }

    @Test
    void acknowledgementsDoNotOutliveAChangeOfTheNodelist() {
        long earlier = own().claimToken();

        placement.configure(new PlacementSettings(1, Set.of(1, 2, 3, 4), NodeNames.NONE));

        assertTrue(own().claimToken() > earlier);
    }

    @Test
    void reportIsRepeatedOnRequest() {
        int count = sent.size();

        placement.resend();

        assertEquals(List.of(sent.get(count - 1)), sent.subList(count, sent.size()));
    }

    @Test
    void leavingNodeWithdrawsItsClaim() {
        placement.leave(false);

        assertEquals(List.of(true, 0L), List.of(lastReport().isLeaving(), own().claimToken()));
    }

    @Test
    void memberThatHasRejoinedMustReportAgainBeforeAnyClaim() {
        placement.groupChanged(Set.of(1, 2, 3), Set.of(3));

        assertEquals(0, own().claimToken());
    }

    @Test
    void unreadableReportMayHideAClaim() {
        acknowledge(2);

        placement.unreadable(3);
        settle();

        assertActions();
        assertEquals(0, own().claimToken());
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, true", "UNCOORDINATED, false"})
    void nothingStartsWhileAMemberMayRunTheApplication(Availability availability, boolean isStarted) {
        acknowledge(2);

        report(3, new Entry(availability, 0, isStarted, 0, false, 0), ownClaim());

        assertActions();
    }

    @Test
    void nothingStartsWhileAMemberRunsOneOfItsUnitsUnderAnotherName() {
        peerResources = Map.of("web", new Resources(List.of("a.mount"), 0));
        acknowledge(2);
        peerResources = Map.of("old", new Resources(List.of("a.mount"), 0), "db", new Resources(List.of("b.mount"), 0));

        deliver(3, false, Map.of("old", running(7)), Set.of(ownClaim()));
        assertActions();

        deliver(3, false, Map.of("old", IDLE, "db", running(7)), Set.of());
        assertNotEquals(0, own().claimToken());
    }

    @Test
    void nodeThatRunsTheApplicationOutsideThePlacementReportsThatEvenWithoutQuorum() {
        placement.localChanged(Map.of("web", new LocalState(Availability.UNCOORDINATED, false)), Set.of());
        quorum = QuorumState.UNDECIDED;

        placement.checkQuorum();

        assertTrue(own().mayBeRunning());
    }

    @Test
    void ownerKeepsItsClaimUntilTheInstanceHasExited() {
        startInstance();

        placement.localChanged(Map.of(), Set.of(startedToken - 1));
        placement.leave(false);
        form(8, 1, 2, 3);
        assertEquals(List.of(true, startedToken), List.of(own().isStarted(), own().claimToken()));
        assertFalse(lastReport().isHandedOver());
        assertActions("stop in " + Placement.PLANNED_STOP_MILLIS);

        exit();
        assertEquals(0, own().claimToken());
        assertTrue(lastReport().isHandedOver());
    }

    // ---- Rule 2: stops

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void ownerStopsInTheFixedTimeWithoutQuorumAndStartsNothing(boolean hasProvider, boolean isQuorate) {
        startInstance();
        quorum = new QuorumState(hasProvider, isQuorate, quorum.ring(), quorum.members());

        placement.checkQuorum();
        placement.resend();
        assertActions("stop in 2000");

        exit();
        assertEquals(0, own().claimToken());
    }

    @Test
    void ownerStopsInTheFixedTimeWhenItLeavesTheGroup() {
        startInstance();

        placement.groupChanged(Set.of(2, 3), Set.of());

        assertActions("stop in 2000");
    }

    @Test
    void endOfTheLeaseShortensAPlannedStop() {
        startInstance();
        placement.leave(false);

        placement.revoke(startedToken + 1, "another lease has ended");
        assertActions("stop in " + Placement.PLANNED_STOP_MILLIS);
        placement.revoke(startedToken, "its lease has ended");
        assertActions("stop in 2000");
    }

    @Test
    void decisionUsesTheCurrentQuorumEvenIfNoEventHasReportedIt() {
        acknowledge(2);
        quorum = new QuorumState(true, false, quorum.ring(), quorum.members());

        acknowledge(3);

        assertActions();
    }

    @Test
    void acknowledgementsDoNotOutliveAGapInTheLease() {
        Claim earlier = ownClaim();
        acknowledge(2);
        lease = new Lease(LEASED, lease.endNanos(), 8);

        report(3, IDLE, earlier);

        assertActions();
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "1, true"})
    void instanceIsKilledAtOnceUnlessItsTokenIsTheOnlyNewestOne(long offset, boolean isKilled) {
        startInstance();

        report(2, running(startedToken + offset));

        assertEquals(isKilled ? List.of("stop in 0") : List.of(), actions);
    }

    // ---- Rule 3: absent nodes

    @Test
    void claimIsNeitherMadeNorAcknowledgedWhileAnAbsentNodeMayRunAnInstance() {
        form(8, 1, 2);
        report(2, claiming(NEWER));

        advance(2709);
        assertEquals(
                List.of(0L, Set.of()), List.of(own().claimToken(), lastReport().acknowledged()));
        advance(1);
        assertTrue(lastReport().acknowledged().contains(new Claim(2, NEWER)));
    }

    @ParameterizedTest
    @CsvSource({"true, false, false", "true, true, true", "false, false, true"})
    void onlyANodeThatHasHandedOverNeedsNoDelay(boolean isLeaving, boolean isRunning, boolean waits) {
        deliver(3, isLeaving, Map.of("web", isRunning ? running(7) : IDLE), Set.of());

        placement.groupChanged(Set.of(1, 2), Set.of());

        assertEquals(waits, own().claimToken() == 0);
    }

    @Test
    void singletonWithAMountWaitsForTheWatchdogEvenIfItsOwnerHasRestartedWithoutOne() {
        peerResources = Map.of("web", new Resources(List.of("a.mount"), 12_000));
        report(3, running(7));
        peerResources = Map.of("web", new Resources(List.of("a.mount"), 0));
        report(3, running(7));

        form(8, 1, 2);

        advance(2710 + 12_300 - 1);
        assertEquals(0, own().claimToken());
        advance(1);
        assertNotEquals(0, own().claimToken());
    }

    @ParameterizedTest
    @CsvSource({"web, b.mount, true", "old, a.mount, true", "old, b.mount, false"})
    void watchdogIsAwaitedOnlyForTheSameSingletonOrUnit(String name, String unit, boolean waits) {
        peerResources = Map.of("web", new Resources(List.of("a.mount"), 0));
        report(2, IDLE);
        peerResources = Map.of(name, new Resources(List.of(unit), 12_000));
        deliver(3, false, Map.of(name, running(7)), Set.of());
        peerResources = Map.of("web", new Resources(List.of("a.mount"), 0));

        form(8, 1, 2);
        advance(2710);

        assertEquals(waits, own().claimToken() == 0);
    }

    private static Map<String, Resources> disk(Resources.Fencing fencing) {
        return Map.of("web", new Resources(List.of("a.mount"), 12_000, fencing));
    }

    private void setOwnFencing(Resources.Fencing fencing) {
        placement.setResources(disk(fencing));
        placement.localChanged(READY, Set.of());
        settle();
    }

    @ParameterizedTest
    @CsvSource({"RESERVATION, RESERVATION, false", "NONE, RESERVATION, true", "RESERVATION, NONE, true"})
    void watchdogIsSkippedOnlyIfTheOwnerAndTheSuccessorReserve(
            Resources.Fencing owner, Resources.Fencing successor, boolean waits) {
        setOwnFencing(successor);
        peerResources = disk(owner);
        report(3, running(7));
        peerResources = Map.of();

        form(8, 1, 2);
        advance(2709);
        assertEquals(0, own().claimToken());
        advance(1);

        assertEquals(waits, own().claimToken() == 0);
        assertEquals(EarlierOwners.UNKNOWN, placement.earlierOwners("web"));
        advance(12_300);
        assertEquals(EarlierOwners.TIMED_OUT, placement.earlierOwners("web"));
        form(12, 1, 2, 3);
        assertEquals(EarlierOwners.RELEASED, placement.earlierOwners("web"));
    }

    @ParameterizedTest
    @CsvSource({"RESERVATION, true", "NONE, false"})
    void claimDuringTheWatchdogsTimeIsAcknowledgedOnlyIfItsNodeReserves(
            Resources.Fencing claimant, boolean isAcknowledged) {
        setOwnFencing(Resources.Fencing.RESERVATION);
        form(8, 1, 2);
        advance(2710);
        peerResources = disk(claimant);
        report(2, claiming(NEWER));

        assertEquals(isAcknowledged, lastReport().acknowledged().contains(new Claim(2, NEWER)));
    }

    @ParameterizedTest
    @CsvSource({"RESERVATION, ABANDONED, true", "NONE, ABANDONED, false", "RESERVATION, RESERVATION, false"})
    void onlyANodeThatReservesSucceedsAnAbandonedInstance(
            Resources.Fencing successor, Resources.Fencing owner, boolean claims) {
        setOwnFencing(successor);
        peerResources = disk(owner);
        report(3, new Entry(Availability.UNCOORDINATED, 0, false, 7, false, 0));

        assertEquals(claims, own().claimToken() != 0);
        assertEquals(EarlierOwners.UNKNOWN, placement.earlierOwners("web"));
    }

    @Test
    void abandonedInstanceStillBlocksNodesThatDoNotReserve() {
        startInstance();
        setOwnFencing(Resources.Fencing.ABANDONED);

        assertEquals(new Entry(Availability.UNCOORDINATED, 0, false, startedToken, false, 0), own());
    }

    @Test
    void loneNodeWithALeaseNeedsNoConfirmation() {
        loseThePeer();

        assertActions("start");
    }

    @Test
    void nodeThatIsRemovedFromTheConfigurationIsStillAwaited() {
        form(8, 1, 2);

        placement.configure(new PlacementSettings(1, Set.of(1, 2), NodeNames.NONE));

        assertEquals(0, own().claimToken());
    }

    @Test
    void nodeThatIsAddedToTheConfigurationIsAwaitedAfterAGap() {
        placement.configure(new PlacementSettings(1, Set.of(1, 2, 3, 4), NodeNames.NONE));
        lease = new Lease(LEASED, lease.endNanos(), 8);

        placement.checkQuorum();

        assertEquals(0, own().claimToken());
    }

    /** Forms a ring of two nodes with two_node. */
    private void formPair() {
        lease = new Lease(TWO_NODE, 0, 0);
        form(8, 1, 2);
        advance(10_000);
    }

    private void loseThePeer() {
        form(12, 1);
        advance(10_000);
    }

    @Test
    void withTwoNodeALoneNodeStartsOnlyAfterAConfirmation() {
        formPair();
        assertFalse(placement.takeOver("web"));

        loseThePeer();
        assertActions();

        assertTrue(placement.takeOver("web"));
        settle();
        assertActions("start");
    }

    @Test
    void withTwoNodeAConfirmationIsRejectedIfThePeerHasJustReturned() {
        formPair();
        loseThePeer();

        quorum = new QuorumState(true, true, new RingId(1, 16), List.of(1, 2));

        assertFalse(placement.takeOver("web"));
    }

    @ParameterizedTest
    @CsvSource({"nothing, true", "claim, false", "start, false", "loss of quorum, false"})
    void withTwoNodeTheLastOwnerMayStartAloneUntilThePeerCanHaveTakenOver(String event, boolean starts) {
        formPair();
        acknowledge(2);
        assertActions("start");
        exit();

        switch (event) {
            case "claim" -> report(2, claiming(NEWER));
            case "start" -> report(2, new Entry(Availability.UNCOORDINATED, 0, false, 0, false, 0));
            case "loss of quorum" -> {
                quorum = QuorumState.UNDECIDED;
                placement.checkQuorum();
            }
            default -> {}
        }
        loseThePeer();

        assertEquals(starts, actions.contains("start"));
    }

    @Test
    void withTwoNodeACleanStopLetsThePeerStartAlone() {
        formPair();
        deliver(2, true, Map.of("web", IDLE), Set.of());

        loseThePeer();

        assertActions("start");
    }

    // ---- Maintenance modes

    private void reportMode(Mode mode) {
        peerModes = MaintenanceModes.of(mode, new Setting(1, 1));
        report(2, IDLE);
    }

    @Test
    void disabledSingletonIsStoppedAndNotClaimedAgain() {
        startInstance();

        reportMode(new Mode(Kind.DISABLED, "web"));
        assertActions("stop in " + Placement.PLANNED_STOP_MILLIS);

        exit();
        assertEquals(0, own().claimToken());
    }

    @Test
    void onlyARemovedNodeLosesItsStandby() {
        reportMode(Mode.standby(3));

        placement.configure(new PlacementSettings(1, Set.of(1, 2, 3, 4), NodeNames.NONE));
        assertTrue(placement.view().modes().isStandby(3));
        placement.configure(new PlacementSettings(1, Set.of(1, 2, 4), NodeNames.NONE));
        assertFalse(placement.view().modes().isStandby(3));
    }

    @ParameterizedTest
    @CsvSource({"false, 4", "true, 8"})
    void afterAGapNothingStartsUntilTheModesAreCurrent(boolean isQuorate, long firstLeasedRing) {
        placement.localChanged(Map.of(), Set.of());
        placement.groupChanged(Set.of(1), Set.of());
        QuorumState before = quorum;

        quorum = new QuorumState(true, isQuorate, quorum.ring(), quorum.members());
        lease = new Lease(LEASED, lease.endNanos(), firstLeasedRing);
        placement.checkQuorum();
        quorum = before;
        placement.localChanged(READY, Set.of());

        advance(3_600_000);
        assertActions();
        placement.setStatelessNodes(ring -> Set.of(2, 3));
        placement.resend();
        settle();
        assertActions("start");
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false", "false, false, false"})
    void modesStayCurrentInANewRingOnlyWithAnUnbrokenLease(boolean hadLease, boolean hasLease, boolean isCurrent) {
        Lease leased = lease;
        lease = hadLease ? leased : Lease.NOT_REQUIRED;
        form(4, 1, 2, 3);
        placement.groupChanged(Set.of(1), Set.of());

        lease = hasLease ? leased : Lease.NOT_REQUIRED;
        quorum = new QuorumState(true, true, new RingId(1, 12), List.of(1, 2));
        placement.checkQuorum();

        assertEquals(isCurrent, lastReport().maintenance().isCurrent());
    }

    // ---- Fencing tokens

    @Test
    void tokenExceedsThoseOfAllMembers() {
        deliver(2, false, Map.of("db", running(NEWER)), Set.of());
        placement.groupChanged(Set.of(1, 2, 3), Set.of());

        startInstance();

        assertTrue(startedToken > NEWER);
    }

    @Test
    void claimIsRenewedIfAMemberKnowsOfAnInstanceWithItsToken() {
        long token = own().claimToken();
        acknowledge(2);

        report(3, new Entry(Availability.READY, 0, false, token, false, 0), ownClaim());

        assertActions();
        assertTrue(own().claimToken() > token);
    }

    @Test
    void claimIsRenewedIfAMemberKnowsOfANewerRing() {
        deliver(2, false, Map.of("db", running(NEWER)), Set.of());

        assertTrue(own().claimToken() > NEWER);
    }

    @Test
    void tokenBeginsWithTheRingSequence() {
        form(8, 1, 2, 3);

        startInstance();

        assertEquals(8, startedToken >> 32);
    }

    @Test
    void nextInstanceHasAHigherToken() {
        startInstance();
        long first = startedToken;

        exit();
        startInstance();

        assertTrue(startedToken > first);
    }

    @Test
    void largeTokenIsAcknowledgedOnlyWhenItIsOnDisk() {
        form(1L << 29, 1, 2, 3);
        acknowledge(2, 3);
        assertActions();

        placement.stored(storingToken);
        settle();

        assertActions("start");
    }

    @Test
    void nothingIsClaimedWhenTheTokensAreExhausted() {
        deliver(2, false, Map.of("db", running(FencingTokens.MAX_TOKEN)), Set.of());

        assertEquals(0, own().claimToken());
        assertEquals(FencingTokens.EXHAUSTED, waitReason());
    }

    @Test
    void placementStopsInsteadOfIssuingATokenThatIsNotTheNewest() {
        placement.localChanged(Map.of("db", new LocalState(Availability.READY, false)), Set.of());
        Claim claim = new Claim(
                1, Objects.requireNonNull(lastReport().entries().get("db")).claimToken());
        IntStream.of(2, 3).forEach(node -> report(node, IDLE, claim));
        assertActions("start");
        placement.localChanged(Map.of("web", new LocalState(Availability.READY, false)), Set.of());
        Entry entry = new Entry(Availability.READY, 0, false, tokens.highest() + 1, false, 0);

        // The decoder would reject this report, whose highest token is below that of its entry.
        placement.delivered(
                2,
                TestReports.of(
                        0, false, Map.of("web", entry), Set.of(), lastReport().maintenance(), Map.of(), Map.of()));

        assertActions("stop in 2000");
        assertEquals(List.of(0L, false), List.of(own().claimToken(), own().isCandidate()));
        assertTrue(
                waitReason().startsWith("This node runs no singletons, because its next fencing token"), waitReason());
    }
}
