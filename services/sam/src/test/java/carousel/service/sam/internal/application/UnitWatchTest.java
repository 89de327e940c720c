package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.itest.doubles.ManualLoop;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.host.UnitChain;
import carousel.service.sam.internal.singleton.placement.Availability;
import carousel.service.sam.internal.singleton.placement.Resources;
import carousel.service.sam.internal.stop.KillLog;
import carousel.service.sam.internal.stop.StopTimeouts;
import carousel.service.sam.internal.stop.UnitKill;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class UnitWatchTest {
    private static final Application WEB =
            Application.ofUnit("db", "db.service").asSingleton();
    private static final Application CHAIN =
            Application.ofUnit("db", "srv.mount db.service").asSingleton();

    private final ManualLoop loop = new ManualLoop();
    private final FakeUnits units = new FakeUnits();
    private long resetMillis = 6000;
    private boolean isArming;
    private final KillLog kills = new KillLog(loop, InstantSource.system(), List.of(), warnings -> {});
    private final UnitWatch watch =
            new UnitWatch(loop, units, kills, List::of, () -> resetMillis, () -> isArming, () -> {});

    private void configure(Application... applications) {
        watch.configure(new SamConfiguration(List.of(applications), new TreeMap<>()));
    }

    private void assertState(Availability limit, String... problemKinds) {
        loop.advanceMillis(10_000);
        assertEquals(limit, watch.availability().getOrDefault("db", Availability.READY));
        assertEquals(
                List.of(problemKinds),
                watch.problems().stream().map(Problem::kind).toList());
    }

    @Test
    void serverThatBecomesAWitnessKeepsItsDropIns() {
        units.restricted.add("web");
        watch.keepDropInsAsWitness();
        watch.configure(new SamConfiguration(List.of(), new TreeMap<>()));
        loop.advanceMillis(60_000);
        assertEquals(Set.of("web"), units.restricted);
    }

    @Test
    void startsNothingBeforeItsUnitsAreRestricted() {
        configure(CHAIN);
        assertEquals(Map.of("db", Availability.BUSY), watch.availability());
        assertState(Availability.READY);
        assertEquals(Map.of("db", new Resources(CHAIN.units(), 6000)), watch.resources());
    }

    @Test
    void reportsTheKillOfACopyThatRanWithoutTheNode() {
        units.uncontrolled.add("db");
        units.kills.put("db", new UnitKill("db.service", UnitKill.Killer.SYSTEMD));
        configure(CHAIN);
        assertState(Availability.READY);
        assertEquals(
                List.of("db"), kills.problems().stream().map(Problem::subject).toList());
    }

    @Test
    void asksSystemdAgainOnlyAfterAChange() {
        configure(WEB);
        loop.advanceMillis(600_000);
        assertEquals(1, units.restrictions);
        units.fingerprint = "reloaded";
        loop.advanceMillis(1000);
        assertEquals(2, units.restrictions);
    }

    @Test
    void givesUnitsBackWhenTheSectionIsRemovedButNotWhenItIsInvalid() {
        configure(WEB, Application.ofUnit("plain", "plain.service"));
        assertState(Availability.READY);
        watch.configure(new SamConfiguration(List.of(), new TreeMap<>(Map.of("db", "its interval is invalid"))));
        loop.run();
        assertEquals(Set.of("db"), units.restricted);
        configure();
        loop.run();
        assertEquals(Set.of(), units.restricted);
    }

    @Test
    void blocksAllNodesUntilACopyThatRanBeforeHasStopped() {
        units.uncontrolled.add("db");
        units.stuck = "srv.mount";
        configure(CHAIN);
        loop.run();
        assertEquals(StopTimeouts.MAX_UNITS_MILLIS, units.graceMillis);
        assertState(Availability.UNCOORDINATED, "mount_not_released");
        units.stuck = "";
        assertState(Availability.READY);
    }

    @Test
    void blocksAllNodesWhileAKilledNodesMountRemainsEvenWithoutItsSection() {
        units.unreleased.add("db");
        units.stuck = "srv.mount";
        configure();
        assertEquals(Map.of("db", Availability.UNCOORDINATED), watch.availability());
        assertState(Availability.UNCOORDINATED, "mount_not_released");
        units.stuck = "";
        assertState(Availability.READY);
    }

    @Test
    void reportsAnAdministratorsMountAndLeavesIt() {
        configure(CHAIN);
        assertState(Availability.READY);
        units.mounted.add("srv.mount");
        assertState(Availability.UNCOORDINATED, "mount_without_singleton");
        assertEquals(-1, units.graceMillis);
        units.mounted.clear();
        assertState(Availability.READY);
    }

    @Test
    void listedMountNeedsAnArmedWatchdogUnlessTheRiskIsAccepted() {
        resetMillis = 0;
        configure(CHAIN);
        assertState(Availability.UNAVAILABLE, "watchdog_missing");
        configure(CHAIN.withMountWithoutWatchdog());
        assertState(Availability.READY);
    }

    @Test
    void impliedMountNeedsTheWatchdog() {
        resetMillis = 0;
        units.chains.put(
                "db",
                new UnitChain(
                        List.of("+srv.mount", "db.service"),
                        Map.of("srv.mount", "db.service"),
                        true,
                        List.of(),
                        List.of(new Disk("srv.mount", "/dev/sdb", false)),
                        Map.of(),
                        Map.of()));
        isArming = true;
        configure(WEB);
        assertState(Availability.UNAVAILABLE);
        isArming = false;
        assertState(Availability.UNAVAILABLE, "watchdog_missing");
        resetMillis = 6000;
        assertState(Availability.READY);
    }

    @Test
    void serviceWithoutAMountDoesNotWaitForTheWatchdog() {
        configure(WEB);
        assertState(Availability.READY);
        assertEquals(Map.of("db", new Resources(WEB.units(), 0)), watch.resources());
    }

    @Test
    void reportsAndRetriesADropInThatCannotBeWritten() {
        units.failure = "the file system is read-only";
        configure(WEB);
        assertState(Availability.READY, "unit_starts_by_itself");
        units.failure = "";
        loop.advanceMillis(30_000);
        assertState(Availability.READY);
    }
}
