package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.QuorumConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Modes;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the maintenance modes of node 1 count as stored and as current. Its ring has four of five nodes. */
class ModeRulesTest {
    private static final RingId RING = new RingId(1, 8);
    private static final Set<Integer> NODES = Set.of(1, 2, 3, 4, 5);
    private static final Mode DISABLED = new Mode(Kind.DISABLED, "web");

    private final ManualLoop loop = new ManualLoop();
    private final List<CompletableFuture<Void>> writes = new ArrayList<>();
    private final Map<Integer, PlacementReport> reports = new HashMap<>();
    private final MaintenanceReplica replica = new MaintenanceReplica(
            loop,
            new FencingTokens(new AtomicLong(), 0, () -> 0),
            MaintenanceModes.of(DISABLED, new Setting(0, 77)),
            modes -> {
                CompletableFuture<Void> write = new CompletableFuture<>();
                writes.add(write);
                return write;
            });
    private boolean hasPlainVotes = true;

    private void report(int nodeId, long ringSequence, boolean isCurrent, String... overridden) {
        Modes modes = new Modes(MaintenanceModes.NONE, true, isCurrent, false, ringSequence, Set.of(overridden));
        reports.put(nodeId, TestReports.of(0, false, Map.of(), Set.of(), modes, Map.of(), Map.of()));
    }

    private boolean mayStart(Integer... statelessIds) {
        PlacementView view = new PlacementView(
                new PlacementSettings(1, NODES, NodeNames.NONE, Set.of(), hasPlainVotes),
                new QuorumState(true, true, RING, List.of(1, 2, 3, 4)),
                reports.keySet(),
                reports,
                replica.modes());
        replica.catchUp(view, Set.of(statelessIds));
        return replica.reasonToWait("web", view).isEmpty();
    }

    @Test
    void waitsWithoutATimeoutForEachMemberThatMayKnowAMode() {
        assertFalse(mayStart(3, 4));
        loop.advanceMillis(86_400_000);
        assertFalse(mayStart(3, 4));
        report(2, 8, false);
        assertTrue(mayStart(3, 4));
        assertTrue(replica.isCurrent());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void majorityOfTheNodesSufficesOnlyWithPlainVotes(boolean isPlain) {
        hasPlainVotes = isPlain;
        report(1, 8, false);
        report(2, 8, false);
        assertFalse(mayStart());
        report(3, 8, false);
        assertEquals(isPlain, mayStart());
    }

    @ParameterizedTest
    @CsvSource({
        "1, 5, '', true",
        "3, 5, '', false",
        "1, 2, '', false",
        "1, 5, device, false",
        "1, 5, last_man_standing, false",
        "1, 5, allow_downscale, false"
    })
    void votesArePlainOnlyIfNoMinorityCanBeQuorate(long votes, long expected, String option, boolean isPlain) {
        QuorumConfiguration quorum = new QuorumConfiguration(
                QuorumConfiguration.Provider.VOTEQUORUM,
                expected,
                1,
                new TreeMap<>(Map.of(2, votes)),
                false,
                null,
                false,
                QuorumConfiguration.none().tieBreakerNode(),
                option.equals("last_man_standing"),
                0,
                option.equals("allow_downscale"),
                false,
                option.equals("device") ? new QuorumConfiguration.Device("net", null, 0, 0, null) : null);

        assertEquals(isPlain, PlacementSettings.hasPlainVotes(quorum, NODES));
    }

    @Test
    void onlyAnotherNodeCanConfirmTheCopy() {
        report(1, 8, true);
        assertFalse(mayStart());
        report(2, 8, true);
        assertTrue(mayStart());
    }

    @Test
    void reportsOfAnEarlierRingProveNothing() {
        NODES.forEach(nodeId -> report(nodeId, 4, true, "web"));
        assertFalse(mayStart());
    }

    @Test
    void overrideOfAnyMemberCoversOneSingletonAndLeavesTheCopyOutdated() {
        report(2, 8, false, "db");
        assertFalse(mayStart());
        report(2, 8, false, "web");
        assertTrue(mayStart());
        assertFalse(replica.isCurrent());
    }

    @Test
    void overrideEndsWithTheNextGap() {
        replica.override("web");
        assertEquals(Set.of("web"), replica.report(RING, false).overridden());
        replica.mayHaveMissedChanges();
        assertEquals(Set.of(), replica.report(RING, false).overridden());
    }

    @Test
    void changeCountsAsStoredOnlyAfterItsOwnWriteHasSucceeded() {
        List<Boolean> reported = new ArrayList<>();
        replica.onChange(() -> reported.add(replica.report(RING, false).isStored()));
        assertTrue(replica.set(DISABLED, 1).revision() > 77);
        writes.get(0).completeExceptionally(new IOException("No space left on device"));
        loop.advanceMillis(5000);
        assertFalse(replica.report(RING, false).isStored());

        replica.set(Mode.standby(2), 1);
        for (int write = 1; write <= 2; write++) {
            writes.get(write).complete(null);
            loop.run();
        }
        assertEquals(List.of(false, true), reported);
    }
}
