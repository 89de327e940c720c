package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.common.log.Futures;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.stop.KillFile;
import carousel.service.sam.internal.stop.KillLog;
import carousel.service.sam.internal.stop.PlannedStop;
import carousel.service.sam.internal.stop.RunningMarks;
import carousel.service.sam.internal.stop.StopTimeouts;
import carousel.service.sam.internal.stop.UnitKill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long a stop may take, and how a kill is reported, with an application that ignores the warning signal. */
class StopRulesTest {
    private static final ApplicationKeys.JavaCommand JAVA = (mainClass, classPath, options) -> List.of(mainClass);
    private static final String UNIT = "unit=db.service";
    private static final String COMMAND = "command=db";
    private static final String WARNING = "WARNING application_killed";

    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor = new Supervisor(machine.context(), JAVA);

    @BeforeEach
    void ignoreTheWarningSignal() {
        machine.exitsOnWarning = false;
        machine.isHealthy = true;
        machine.isQuorate = true;
    }

    private static Application db(String settings) {
        Map<String, String> keys = new HashMap<>(Map.of("name", "db"));
        for (String setting : settings.split(" ", -1)) {
            String[] pair = setting.split("=", 2);
            keys.put(pair[0], pair[1].replace('_', ' '));
        }
        return ApplicationKeys.parse(keys, JAVA);
    }

    private void configure(Application... applications) {
        supervisor.configure(new SamConfiguration(List.of(applications), new TreeMap<>()));
        machine.loop.run();
    }

    private void stop() {
        Futures.ignore(supervisor.stop("db"));
    }

    private void assertKilledAfter(long millis) {
        machine.loop.advanceMillis(millis - 1);
        assertEquals(List.of("TERM"), machine.signals);
        machine.loop.advanceMillis(1);
        assertEquals(List.of("TERM", "KILL"), machine.signals);
    }

    private void assertProblems(String... expected) {
        assertEquals(
                List.of(expected),
                supervisor.problems().stream()
                        .filter(problem -> !problem.kind().equals("health_unknown"))
                        .map(problem -> problem.severity() + " " + problem.kind())
                        .toList());
    }

    private String lastFailure() {
        return supervisor.status().get(0).lastFailure();
    }

    private void killCommand() {
        configure(db(COMMAND));
        stop();
        assertKilledAfter(StopTimeouts.COMMAND_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({
        "unit=db.service, 1200000",
        "unit=srv.mount_db.service, 1200000",
        "unit=db.service stop_timeout=5000, 5000",
        "unit=db.service stop_timeout=7200000, 7200000",
        "command=db, 90000",
        "command=db stop_timeout=5000, 5000"
    })
    void plannedStopHasSystemdsTimeUnlessTheKeySetsOne(String settings, long expectedMillis) {
        configure(db(settings));
        assertEquals(expectedMillis, supervisor.stopTimeoutMillis("db"));
        stop();
        assertKilledAfter(expectedMillis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "change", "removal", "shutdown"})
    void everyPlannedStopHasTheLongTime(String cause) {
        configure(db(UNIT));
        switch (cause) {
            case "restart" -> Futures.ignore(supervisor.restart("db"));
            case "change" -> configure(db(UNIT + " restart_limit=3"));
            case "removal" -> configure();
            default -> Futures.ignore(supervisor.stopAll(Long.MAX_VALUE));
        }
        assertKilledAfter(StopTimeouts.MAX_UNITS_MILLIS);
    }

    @Test
    void unitFromTheJavaApiHasTheLongTime() {
        supervisor.add(Application.ofUnit("db", "db.service"));
        Futures.ignore(supervisor.remove("db"));
        assertKilledAfter(StopTimeouts.MAX_UNITS_MILLIS);
    }

    @Test
    void keyCannotBeZero() {
        assertThrows(IllegalArgumentException.class, () -> db(UNIT + " stop_timeout=0"));
    }

    @Test
    void handoverKeepsAnExplicitTimeoutButNotTheDefaultOfAnOlderRelease() {
        Application explicit = db(UNIT + " stop_timeout=5000");
        Map<String, Object> entries =
                HandoverFormat.encode(new Handover("db", ApplicationKeys.of(explicit), true, ApplicationSnapshot.NONE));
        assertEquals(
                explicit,
                ApplicationKeys.parse(HandoverFormat.decode("db", entries).settings(), JAVA));
        entries.remove("omitsDefaults");
        entries.remove("hasExplicitStopTimeout");
        assertEquals(
                db(UNIT),
                ApplicationKeys.parse(HandoverFormat.decode("db", entries).settings(), JAVA));
    }

    @Test
    void lossOfQuorumCutsAPlannedStopShort() {
        configure(db(UNIT + " quorum=yes"));
        stop();
        machine.loop.advanceMillis(60_000);
        supervisor.quorumChanged(false);
        assertKilledAfter(Application.STOP_TIMEOUT_MILLIS);
    }

    @Test
    void killAfterAShortenedStopNamesTheFaultInsteadOfATimeout() {
        configure(db("command=db stop_timeout=60000"));
        stop();
        Futures.ignore(supervisor.stopAll(1000));
        machine.loop.advanceMillis(2000);
        assertEquals("was killed before it had stopped, because a fault cut the planned stop short", lastFailure());
    }

    @Test
    void failureOfTheNodeCutsAPlannedStopShort() {
        configure(db(UNIT));
        stop();
        machine.loop.advanceMillis(60_000);
        Futures.ignore(supervisor.stopAll(PlannedStop.FAILURE_TIMEOUT_MILLIS));
        assertKilledAfter(PlannedStop.FAILURE_TIMEOUT_MILLIS);
    }

    @Test
    void plannedStopDoesNotProlongTheStopAfterAFault() {
        configure(db(UNIT + " quorum=yes"));
        supervisor.quorumChanged(false);
        stop();
        assertProblems();
        assertKilledAfter(Application.STOP_TIMEOUT_MILLIS);
    }

    @Test
    void killInAPlannedStopIsAWarningAndTheLastFailure() {
        killCommand();
        assertProblems(WARNING);
        assertEquals("was killed, because it did not stop within 90 s", lastFailure());
    }

    @Test
    void killAfterAFaultIsANoteAndKeepsTheReason() {
        configure(db(COMMAND + " quorum=yes"));
        machine.isQuorate = false;
        supervisor.quorumChanged(false);
        assertKilledAfter(Application.STOP_TIMEOUT_MILLIS);
        assertProblems("NOTE application_killed");
        assertEquals(
                "was stopped because quorum was lost, and was killed, because it did not stop within 5 s",
                lastFailure());
        assertEquals(supervisor.kills().problems(), machine.storedKills);
    }

    @Test
    void timeoutOfSystemdIsReportedEvenIfALaterPartStaysHeld() {
        configure(db("unit=srv.mount_db.service"));
        stop();
        machine.loop.advanceMillis(90_000);
        assertProblems("NOTE application_stopping");
        machine.units.stuck = "srv.mount";
        machine.units.kills.put("db", new UnitKill("db.service", UnitKill.Killer.SYSTEMD));
        machine.exitLastInstance(0);
        machine.loop.advanceMillis(10_000);
        assertProblems(WARNING, "CRITICAL mount_not_released");
        assertEquals("was killed by systemd, because db.service did not stop within its TimeoutStopSec", lastFailure());
    }

    @ParameterizedTest
    @ValueSource(strings = {COMMAND, UNIT, COMMAND + " warn_signal=KILL"})
    void stopThatEndsAsRequestedLeavesNothing(String settings) {
        configure(db(settings));
        stop();
        machine.loop.advanceMillis(4000);
        machine.exitLastInstance(0);
        assertProblems();
        assertEquals("", lastFailure());
    }

    @Test
    void reportsAKillInARestartThatTheInstanceOutlives() {
        configure(db(UNIT));
        machine.units.kills.put("db", new UnitKill("db.service", UnitKill.Killer.SYSTEMD));
        machine.loop.advanceMillis(2000);
        assertProblems(WARNING);
    }

    @Test
    void killOfTheScriptAloneIsNoKillOfItsUnits() {
        configure(db(UNIT));
        stop();
        assertKilledAfter(StopTimeouts.MAX_UNITS_MILLIS);
        assertProblems();
    }

    @Test
    void killByTheGuardOfADeadNodeIsReportedAtTheNextStart() {
        machine.units.kills.put("db", new UnitKill("db.service", UnitKill.Killer.NODE));
        configure(db(UNIT));
        assertProblems("NOTE application_killed");
        assertEquals("was killed before db.service had stopped", lastFailure());
    }

    @Test
    void killThatTheGuardAndTheMarkBothShowIsReportedOnce() {
        machine.units.kills.put("db", new UnitKill("db.service", UnitKill.Killer.NODE));
        supervisor.reportInterrupted("db");
        List<Problem> first = supervisor.kills().problems();
        configure(db(UNIT));
        assertEquals(first, supervisor.kills().problems());
    }

    @Test
    void warningOutlastsTheApplicationAndEndsAfterAnHour() {
        killCommand();
        configure();
        machine.loop.advanceMillis(KillLog.SHOWN_MILLIS - 1);
        assertProblems(WARNING);
        machine.loop.advanceMillis(1);
        assertProblems();
        assertEquals(List.of(), machine.storedKills);
    }

    @Test
    void startEndsTheWarningButARestartDoesNot() {
        killCommand();
        Futures.ignore(supervisor.restart("db"));
        assertProblems(WARNING);
        supervisor.start("db");
        assertProblems();
    }

    @Test
    void warningSurvivesARestartOfTheNode(@TempDir Path directory) {
        killCommand();
        new KillFile(directory).write(machine.storedKills);
        KillFile file = new KillFile(directory);
        List<Problem> restored = new KillLog(machine.loop, InstantSource.system(), file.read(), file::write).problems();
        assertFalse(restored.isEmpty());
        assertEquals(supervisor.problems(), restored);
        machine.loop.advanceMillis(KillLog.SHOWN_MILLIS);
        assertTrue(file.read().isEmpty());
    }

    @Test
    void instanceWithoutAHealthCheckIsNotCalledHealthy() {
        configure(db(COMMAND));
        assertEquals(
                List.of("health_unknown"),
                supervisor.problems().stream().map(Problem::kind).toList());
        assertEquals(Problem.Severity.NOTE, supervisor.problems().getFirst().severity());
    }

    @Test
    void commandWithoutASubreaperHasItsTimeUntilItsLastProcessHasExited() {
        machine.exitsOnWarning = true;
        machine.hasDescendants = true;
        configure(db(COMMAND));
        CompletableFuture<Void> stopped = supervisor.stop("db");
        machine.loop.advanceMillis(StopTimeouts.COMMAND_MILLIS - 1000);
        assertFalse(stopped.isDone());
        machine.hasDescendants = false;
        machine.loop.advanceMillis(200);
        assertTrue(stopped.isDone());
        assertProblems();

        machine.hasDescendants = true;
        supervisor.start("db");
        stop();
        machine.loop.advanceMillis(StopTimeouts.COMMAND_MILLIS + 200);
        assertProblems(WARNING);
    }

    @Test
    void descendantsWithoutASubreaperAreWarnedWhenTheCommandExits() {
        machine.hasDescendants = true;
        configure(db(COMMAND));
        machine.exitLastInstance(3);
        machine.loop.advanceMillis(4800);
        assertEquals(List.of("TERM"), machine.signals);
        assertEquals(
                ApplicationStatus.State.STOPPING, supervisor.status().getFirst().state());
        machine.loop.advanceMillis(400);
        assertEquals(List.of("TERM", "KILL"), machine.signals);
        assertEquals(
                "exited with status 3, and was killed, because it did not stop within 5 s",
                supervisor.status().getFirst().lastFailure());
    }

    @Test
    void applicationThatNeedsQuorumHasItsPlannedTimeBeforeAShutdownEndsIt() {
        configure(db(COMMAND + " quorum=yes"));
        supervisor.setQuorumEnding(true);
        assertKilledAfter(StopTimeouts.COMMAND_MILLIS);
        assertEquals(
                ApplicationStatus.State.WAITING_FOR_QUORUM,
                supervisor.status().getFirst().state());
        supervisor.setQuorumEnding(false);
        assertEquals(
                ApplicationStatus.State.RUNNING, supervisor.status().getFirst().state());
    }

    @Test
    void killsWithoutASupervisorAppearAfterTheNextStartAndAReboot(@TempDir Path directory) {
        new RunningMarks(directory).set(Set.of("db"));
        new RunningMarks(directory).set(Set.of()).forEach(supervisor::reportInterrupted);
        assertProblems("NOTE application_killed");
        assertEquals(Set.of(), new RunningMarks(directory).set(Set.of()));
        new KillFile(directory).write(supervisor.kills().problems());
        assertEquals(supervisor.kills().problems(), new KillFile(directory).read());
    }

    @Test
    void readsTheKillsOfRelease080(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve(".kills"), "db\tIt was killed.\tCheck it.\n");
        assertEquals(
                List.of(new Problem(
                        Problem.Severity.WARNING, "application_killed", "db", "It was killed.", "Check it.")),
                new KillFile(directory).read());
    }
}
