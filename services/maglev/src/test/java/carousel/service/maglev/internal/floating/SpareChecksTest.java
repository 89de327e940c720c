package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.SingletonStatus;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.config.InvalidConfigurationException;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.common.reconcile.HealthFinding;
import carousel.service.maglev.internal.common.reconcile.HealthFinding.Basis;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The host has the address 192.0.2.1. The singleton has 192.0.2.10, and 192.0.2.11 in a second section. */
class SpareChecksTest {
    private static final HealthFinding PASSES = new HealthFinding(true, "");
    private static final HealthFinding FAILS = new HealthFinding(false, "no response");

    private final SortedMap<String, String> keys = new TreeMap<>(Map.of(
            "check.one.port", "1",
            "check.one.type", "command",
            "floating.a.addr", "192.0.2.10",
            "floating.a.application", "db",
            "floating.a.check", "one",
            "floating.b.addr", "192.0.2.11",
            "floating.b.application", "db"));
    private final OwnerRequirements requirements = new OwnerRequirements();
    private long nowMinutes;
    private final SpareChecks checks = new SpareChecks(requirements, () -> TimeUnit.MINUTES.toNanos(nowMinutes));

    SpareChecksTest() {
        setSingleton(State.STANDBY, 2);
    }

    private void setSingleton(State state, int ownerId) {
        requirements.setApplications(
                List.of(new ApplicationStatus("db", state, 1, 0, 0, 0, "", "", new SingletonStatus(ownerId, 1, ""))));
    }

    /** Runs a pass with the check's result, or without one. */
    private Level pass(HealthFinding... result) throws InvalidConfigurationException {
        List<FloatingSettings> sections = ConfigurationParser.parse(keys).floating();
        FloatingSettings floating = sections.get(0);
        Map<String, HealthFinding> findings =
                result.length == 0 ? Map.of() : Map.of(floating.probes().get(0).name(), result[0]);
        checks.retain(sections);
        return checks.evaluate(
                        floating,
                        requirements.of(floating, 1, findings).abstention(),
                        sections,
                        findings,
                        Packets.address("192.0.2.1")::equals)
                .level();
    }

    @ParameterizedTest
    @CsvSource({
        "tcp,     198.51.100.1,   0, PENDING, BLOCKED, BLOCKED",
        "tcp,     198.51.100.1, -50, READY,   READY,   READY",
        "tcp,     127.0.0.1,      0, READY,   READY,   BLOCKED",
        "tcp,     ::1,            0, READY,   READY,   BLOCKED",
        "tcp,     192.0.2.1,      0, READY,   READY,   BLOCKED",
        "tcp,     192.0.2.10,     0, READY,   READY,   READY",
        "tcp,     192.0.2.11,     0, READY,   READY,   READY",
        "command, 198.51.100.1,   0, READY,   READY,   BLOCKED"
    })
    void failureCountsOnlyIfTheCheckDoesNotNeedTheSingleton(
            String type, String target, String weight, Level unknown, Level neverPassed, Level passedBefore)
            throws InvalidConfigurationException {
        keys.putAll(Map.of("check.one.type", type, "floating.a.check_addr", target, "floating.a.weight.one", weight));
        assertEquals(unknown, pass());
        nowMinutes += 60;
        assertEquals(neverPassed, pass(FAILS));
        assertEquals(Level.READY, pass(PASSES));
        nowMinutes += 60;
        assertEquals(passedBefore, pass(FAILS));
    }

    @Test
    void reversedCheckMustFail() throws InvalidConfigurationException {
        keys.put("floating.a.reverse", "one");
        assertEquals(Level.READY, pass(PASSES));
        assertEquals(Level.READY, pass(FAILS));
        assertEquals(Level.BLOCKED, pass(PASSES));
    }

    @Test
    void passesJustAfterTheSingletonHasLeftProveNothing() throws InvalidConfigurationException {
        setSingleton(State.RUNNING, 1);
        pass(PASSES);
        nowMinutes += 60;
        pass(PASSES);
        setSingleton(State.STANDBY, 2);
        nowMinutes += 4;
        pass(PASSES);
        assertEquals(Level.READY, pass(FAILS));
        nowMinutes += 60;
        assertEquals(Level.READY, pass(FAILS));
    }

    @Test
    void passJustAfterTheStartCountsOnlyForMinutes() throws InvalidConfigurationException {
        pass(PASSES);
        assertEquals(Level.BLOCKED, pass(FAILS));
        nowMinutes += 6;
        assertEquals(Level.READY, pass(FAILS));
    }

    @Test
    void passProvesNothingIfTheCheckDidNotRunOrTheSingletonRunsNowhere() throws InvalidConfigurationException {
        pass(new HealthFinding(true, "no such file", Basis.NONE));
        setSingleton(State.STANDBY, 0);
        pass(PASSES);
        setSingleton(State.STANDBY, 2);
        assertEquals(Level.READY, pass(FAILS));
    }

    @Test
    void checkThatCountsBlocksASpareThatCanNoLongerRunIt() throws InvalidConfigurationException {
        pass(PASSES);
        assertEquals(Level.READY, pass(new HealthFinding(true, "no such file", Basis.RECENT)));
        assertEquals(Level.BLOCKED, pass(new HealthFinding(true, "no such file", Basis.STALE)));
    }

    @Test
    void proofOutlastsARunOfTheSingletonButNotAChangeOfTheCheck() throws InvalidConfigurationException {
        pass(PASSES);
        nowMinutes += 6;
        pass(PASSES);
        setSingleton(State.RUNNING, 1);
        assertEquals(Level.READY, pass(FAILS), "the owner's own verdict decides there");
        setSingleton(State.STANDBY, 2);
        assertEquals(Level.BLOCKED, pass(FAILS));
        keys.put("check.one.port", "2");
        assertEquals(Level.READY, pass(FAILS));
    }

    @Test
    void spareWithoutQuorumStaysASpare() throws InvalidConfigurationException {
        pass(PASSES);
        setSingleton(State.WAITING_FOR_QUORUM, 0);
        assertEquals(Level.BLOCKED, pass(FAILS));
    }
}
