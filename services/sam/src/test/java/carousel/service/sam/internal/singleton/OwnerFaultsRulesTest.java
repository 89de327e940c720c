package carousel.service.sam.internal.singleton;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.os.HostWatchdog;
import carousel.api.sam.Application;
import carousel.service.sam.internal.application.FakeMachine;
import carousel.service.sam.internal.application.FakeUnits;
import carousel.service.sam.internal.application.SupervisedApplication;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.application.UnitWatch;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.DiskProbe;
import carousel.service.sam.internal.disk.Reservations;
import carousel.service.sam.internal.host.UnitChain;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.placement.Availability;
import carousel.service.sam.internal.singleton.placement.FrozenPermits;
import carousel.service.sam.internal.singleton.placement.Resources;
import carousel.service.sam.internal.singleton.placement.TestPermits;
import carousel.service.sam.internal.stop.StopTimeouts;
import carousel.service.sam.internal.stop.UnitKill;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when an owner with a disk and an address gives way, and when its host is reset. */
class OwnerFaultsRulesTest implements HostWatchdog {
    private static final Application DB =
            Application.ofUnit("db", "srv.mount db.service").asSingleton();
    private static final long RESET_MILLIS = Application.STOP_TIMEOUT_MILLIS + OwnerFaults.RESET_MARGIN_MILLIS;

    private final FakeMachine machine = new FakeMachine();
    private final FakeUnits.FakeDisk disk = machine.units.disk;
    private final NodeLease lease = new NodeLease(machine.loop::nanoTime);
    private final Supervisor supervisor =
            new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));
    private final UnitWatch units = new UnitWatch(
            machine.loop,
            machine.units,
            machine.kills,
            supervisor::applications,
            this::resetMillis,
            this::isArming,
            () -> {});
    private final SingletonAddresses addresses = new SingletonAddresses(machine.loop, this::balancer, () -> {});
    private final List<BooleanSupplier> holds = new ArrayList<>();
    private boolean isAddressBlocked;
    private int changes;
    private long token;
    private Process guard;
    private OwnerFaults faults;
    private SingletonFitness fitness;

    @TempDir
    Path directory;

    @Override
    public long resetMillis() {
        return 12_000;
    }

    @Override
    public Optional<Hold> hold(BooleanSupplier isOverdue) {
        holds.add(isOverdue);
        return Optional.of(new Hold() {
            @Override
            public long resetMillis() {
                return 12_000;
            }

            @Override
            public boolean isResetPending() {
                return false;
            }

            @Override
            public void release() {
                holds.remove(isOverdue);
            }
        });
    }

    private CompletableFuture<BalancerStatus> balancer() {
        BalancerStatus.Role role = db().isServing() ? BalancerStatus.Role.OWNER : BalancerStatus.Role.STANDBY;
        return CompletableFuture.completedFuture(new BalancerStatus(
                List.of(),
                List.of(),
                List.of(),
                List.of(new BalancerStatus.Floating(
                        "db", List.of(), 0, isAddressBlocked ? BalancerStatus.Role.BLOCKED : role, List.of()))));
    }

    @BeforeEach
    void configure() throws IOException {
        guard = new ProcessBuilder("sleep", "600").start();
        machine.guardPid = guard.pid();
        machine.isHealthy = true;
        setChain(false);
        lease.useWatchdog(this);
        supervisor.add(DB);
        units.configure(new SamConfiguration(List.of(DB), new TreeMap<>()));
        addresses.configure(Map.of("maglev.floating.db.application", "db"));
        boot();
    }

    @AfterEach
    void endGuard() {
        guard.destroy();
    }

    private void setChain(boolean needsStopCommands) {
        setChain(DB.units(), needsStopCommands);
    }

    private void setChain(List<String> parts, boolean needsStopCommands) {
        List<Disk> disks = List.of(new Disk("srv.mount", "/dev/sdb", false));
        machine.units.chains.put(
                "db", new UnitChain(parts, Map.of(), needsStopCommands, List.of(), disks, Map.of(), Map.of()));
    }

    private void useReservation() {
        var _ = supervisor.remove("db");
        machine.loop.advanceMillis(1000);
        supervisor.add(DB.withDiskReservation());
        units.configure(new SamConfiguration(List.of(DB.withDiskReservation()), new TreeMap<>()));
        advance(5000);
    }

    private void confirmReservation(long number, boolean aborts) {
        machine.units.reservation =
                new Reservations.State(number, Map.of("/dev/sdb", new Reservations.Held(aborts, true)), "", "", false);
        advance(2000);
    }

    private Resources.Fencing fencing() {
        return Objects.requireNonNull(faults.resources().get("db")).fencing();
    }

    private String protection() {
        return units.diskStatus("db").get(0).describe();
    }

    private void boot() {
        SingletonRecords records = new SingletonRecords(directory);
        HostChecks host = new HostChecks(machine.loop, machine::takeoverProblem, () -> {});
        fitness = new SingletonFitness(supervisor, host, units.disks(), addresses, records);
        faults = new OwnerFaults(machine.loop, supervisor, units, fitness::of, records, lease, () -> changes++);
        faults.setSuccessors(Set.of("db"));
        advance(5000);
    }

    private SupervisedApplication db() {
        return supervisor.find("db");
    }

    private Permit own() {
        Permit permit = TestPermits.grant(lease, ++token);
        assertTrue(permit.holdWatchdog());
        db().granted(permit);
        advance(5000);
        return permit;
    }

    private void advance(long millis) {
        for (long passed = 0; passed < millis; passed += 500) {
            addresses.setRoles(Map.of("db", AddressFitness.Role.of(db())));
            faults.check();
            machine.loop.advanceMillis(500);
        }
    }

    private boolean isResetPending() {
        return holds.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    private void failWithStuckMount() {
        machine.units.stuck = "srv.mount";
        machine.exitLastInstance(65);
    }

    private void assertProblems(String... kinds) {
        assertEquals(
                List.of(kinds), units.problems().stream().map(Problem::kind).toList());
    }

    @Test
    void failedSingletonThatStaysHeldStopsTheKeepalivesUntilItsRelease() {
        own();
        failWithStuckMount();
        advance(RESET_MILLIS);
        assertFalse(isResetPending());
        advance(1000);
        assertTrue(isResetPending());
        machine.units.stuck = "";
        advance(3000);
        assertFalse(isResetPending());
    }

    @ParameterizedTest
    @CsvSource({"true, false, ABANDONED", "false, false, RESERVATION", "true, true, NONE"})
    void killedInstanceIsAbandonedOnlyIfPreemptingItIsEnough(
            boolean aborts, boolean needsStopCommands, Resources.Fencing expected) {
        setChain(needsStopCommands);
        useReservation();
        own();
        confirmReservation(1, aborts);
        failWithStuckMount();
        advance(Application.STOP_TIMEOUT_MILLIS + 1000);
        assertNotEquals(Resources.Fencing.ABANDONED, fencing());
        advance(2500);
        assertEquals(expected, fencing());
        machine.units.stuck = "";
        advance(3000);
        assertNotEquals(Resources.Fencing.ABANDONED, fencing());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nfs.mount", "+nfs.mount"})
    void mountThatIsNoReservedDiskMakesASuccessorWaitForTheWatchdog(String mount) {
        Map<String, Resources> waiting = Map.of("db", new Resources(DB.units(), resetMillis(), Resources.Fencing.NONE));
        setChain(List.of("srv.mount", mount, "db.service"), false);
        useReservation();
        assertEquals(waiting, faults.resources());
        own();
        confirmReservation(1, true);
        assertEquals(waiting, faults.resources());
        failWithStuckMount();
        advance(RESET_MILLIS + 1000);
        assertEquals(waiting, faults.resources());
        assertTrue(isResetPending());
    }

    @Test
    void abandonedInstanceIsReportedOnceAndItsHostIsStillReset() {
        useReservation();
        own();
        confirmReservation(1, true);
        failWithStuckMount();
        advance(Application.STOP_TIMEOUT_MILLIS + InstanceLease.STOP_MILLIS);
        assertEquals(0, changes);
        advance(500);
        assertEquals(1, changes);
        advance(OwnerFaults.RESET_MARGIN_MILLIS);
        assertEquals(1, changes);
        assertEquals(Resources.Fencing.ABANDONED, fencing());
        assertTrue(isResetPending());
    }

    @Test
    void nextInstanceInheritsNeitherTheAbandonmentNorTheReset() {
        useReservation();
        own();
        confirmReservation(1, true);
        failWithStuckMount();
        advance(RESET_MILLIS + 1000);
        assertEquals(Resources.Fencing.ABANDONED, fencing());
        machine.units.stuck = "";
        advance(60_000);
        own();
        assertTrue(db().isServing());
        assertEquals(Resources.Fencing.RESERVATION, fencing());
        assertFalse(isResetPending());
    }

    @Test
    void ownerShowsOnlyARecentlyConfirmedReservationAsHeld() {
        assertEquals("watchdog", protection());
        useReservation();
        own();
        confirmReservation(1, true);
        assertEquals("reservation (held by this node)", protection());
        advance(30_000);
        assertEquals("reservation (not confirmed)", protection());
        assertProblems("reservation_unproven");
        confirmReservation(2, true);
        assertProblems();
    }

    @Test
    void idleNodeReportsACheckThatFailsTwice() {
        useReservation();
        assertEquals("reservation (not checked yet)", protection());
        machine.units.checkFailure = "/dev/sdb accepts writes";
        units.disks().setOtherOwners(Map.of("db", 7L));
        advance(5000);
        assertProblems();
        advance(10_000);
        assertProblems("reservation_unproven");
        machine.units.checkFailure = "";
        advance(12_000);
        assertProblems();
        assertEquals("reservation (rejects this node's writes)", protection());
    }

    @Test
    void processThatSurvivesSigkillAlsoEndsInAReset() {
        own();
        machine.unkillable = 1;
        machine.exitLastInstance(65);
        advance(RESET_MILLIS + 1000);
        assertTrue(isResetPending());
    }

    @Test
    void resetNeedsASuccessorForTheWholeMargin() {
        own();
        failWithStuckMount();
        for (int round = 0; round < 5; round++) {
            faults.setSuccessors(Set.of());
            advance(60_000);
            faults.setSuccessors(Set.of("db"));
            advance(OwnerFaults.RESET_MARGIN_MILLIS - 1000);
        }
        assertFalse(isResetPending());
        advance(2000);
        assertTrue(isResetPending());
    }

    @Test
    void resetNeedsNoFurtherEvent() {
        own();
        failWithStuckMount();
        faults.check();
        machine.loop.advanceMillis(RESET_MILLIS + 2000);
        assertTrue(isResetPending());
    }

    @Test
    void mountThatAnEarlierSupervisorHasLeftEndsInAReset() {
        machine.units.stuck = "srv.mount";
        machine.units.unreleased.add("db");
        advance(RESET_MILLIS);
        assertFalse(isResetPending());
        advance(2000);
        assertTrue(isResetPending());
    }

    @Test
    void resetIsPostponedUntilAWatchdogIsArmed() {
        own();
        lease.useWatchdog(null);
        failWithStuckMount();
        advance(RESET_MILLIS + 1000);
        lease.useWatchdog(this);
        assertFalse(isResetPending());
        advance(500);
        assertTrue(isResetPending());
    }

    @Test
    void frozenSingletonDoesNotResetItsHost() {
        Permit permit = own();
        failWithStuckMount();
        FrozenPermits.setFrozen(permit, true);
        advance(2 * RESET_MILLIS);
        assertFalse(isResetPending());
        FrozenPermits.setFrozen(permit, false);
        advance(OwnerFaults.RESET_MARGIN_MILLIS + 1000);
        assertTrue(isResetPending());
    }

    @Test
    void plannedStopResetsOnlyIfTheDiskFails() {
        own();
        machine.units.stuck = "srv.mount";
        db().revoked(Integer.MAX_VALUE);
        advance(600_000);
        assertFalse(isResetPending());
        disk.hangs = true;
        advance(DB.diskTimeoutMillis() + RESET_MILLIS);
        assertTrue(isResetPending());
    }

    @Test
    void failedDiskEndsAPlannedStopBeforeTheDisksAreAbandoned() {
        useReservation();
        own();
        confirmReservation(1, true);
        machine.exitsOnWarning = false;
        db().revoked(Integer.MAX_VALUE);
        advance(120_000);
        Process instance = machine.process(supervisor.status().get(0).processId());
        assertTrue(instance.isAlive());
        machine.units.stuck = "srv.mount";
        disk.hangs = true;
        advance(DB.diskTimeoutMillis() + 10_000);
        assertEquals(Resources.Fencing.ABANDONED, fencing());
        assertFalse(instance.isAlive());
    }

    @Test
    void lossOfQuorumCutsAMoveShort() {
        own();
        machine.exitsOnWarning = false;
        long usualMillis = db().progress("").restartMillis();
        db().revoked(Integer.MAX_VALUE);
        advance(120_000);
        assertEquals(
                usualMillis - Application.STOP_TIMEOUT_MILLIS + StopTimeouts.MAX_UNITS_MILLIS,
                db().progress("").restartMillis());
        db().revoked(InstanceLease.STOP_MILLIS);
        assertEquals(usualMillis, db().progress("").restartMillis());
        machine.loop.advanceMillis(InstanceLease.STOP_MILLIS - 1);
        assertTrue(db().isStopping());
        machine.loop.advanceMillis(1);
        assertTrue(db().isStandby());
    }

    @Test
    void ownerThatGivesWayHasTheShortTimeAndKeepsItsReason() {
        own();
        machine.exitsOnWarning = false;
        db().giveWay("has no address", false);
        machine.loop.advanceMillis(Application.STOP_TIMEOUT_MILLIS - 1);
        assertTrue(db().isStopping());
        machine.units.kills.put("db", new UnitKill("db.service", UnitKill.Killer.NODE));
        machine.loop.advanceMillis(1);
        assertTrue(db().isStandby());
        assertEquals(
                "gave way, because its node has no address, and was killed, because db.service did not stop within 5 s",
                db().progress("").lastFailure());
    }

    @Test
    void blockedMoveStartsAgainWithoutEndingThePermit() {
        own();
        machine.units.stuck = "srv.mount";
        machine.units.mountUsers = List.of("cp in backup.service");
        db().revoked(Integer.MAX_VALUE);
        advance(3000);
        assertFalse(db().cannotUnmount());
        advance(5000);
        assertTrue(db().progress("").blocker().contains("It was used by cp in backup.service."));

        machine.problems.put("db", "systemd does not respond");
        db().stay(token);
        assertTrue(db().cannotUnmount());
        machine.problems.clear();
        db().stay(token + 1);
        assertTrue(db().cannotUnmount());
        db().stay(token);
        advance(5000);
        assertTrue(db().isServing());
        assertEquals(token, db().fencingToken());
        assertEquals(1, holds.size());
        assertTrue(db().progress("").lastFailure().contains("in use by cp in backup.service"));
    }

    @Test
    void failedInstanceDoesNotStartAgainOnAStuckMount() {
        own();
        failWithStuckMount();
        db().revoked(Integer.MAX_VALUE);
        advance(8000);
        db().stay(token);
        assertTrue(db().isStopping() && !db().cannotUnmount());
    }

    @ParameterizedTest
    @CsvSource({
        "ACTIVE_VOLUME, volume_active, READY, FIT",
        "ACTIVE_STACK, volume_active, UNCOORDINATED, FIT",
        "INCOMPLETE_VOLUME, disk_unavailable, READY, UNFIT",
        "TOO_SMALL, disk_too_small, READY, UNFIT",
        "DAMAGED, file_system_damaged, READY, FIT"
    })
    void idleNodeReportsAnOutdatedOrDamagedDisk(
            DiskProbe.State state, String kind, Availability availability, Fitness.Level level) {
        disk.state = state;
        advance(4000);
        assertProblems(kind);
        assertEquals(availability, units.availability().getOrDefault("db", Availability.READY));
        assertEquals(level, units.disks().fitness("db").level());
    }

    @ParameterizedTest
    @CsvSource({"INCOMPLETE_VOLUME, true", "UNREADABLE, false"})
    void remedyNamesTheSettingsThatHideAVolume(DiskProbe.State state, boolean isVolume) {
        disk.state = state;
        advance(4000);
        String advice = units.problems().get(0).advice();
        assertEquals(isVolume, advice.contains("lvmdevices --adddev"), advice);
        assertEquals(isVolume, advice.contains("vgchange --systemid"), advice);
    }

    @Test
    void leftoverReservationIsReportedUntilItIsCleared() {
        machine.units.leftovers =
                List.of(new Reservations.Leftover(new Disk("srv.mount", "/dev/dm-0", false), "0x7", "/dev/sdc"));
        advance(15_000);
        assertProblems("reservation_left");
        assertTrue(units.problems().get(0).advice().endsWith("sg_persist --out --clear --param-rk=1 /dev/sdc"));
        machine.units.leftovers = List.of();
        advance(15_000);
        assertProblems();
    }

    @Test
    void startThatAlwaysHangsResetsTheHostOnlyOnce() {
        machine.isHealthy = false;
        for (int boots = 0; boots < 3; boots++) {
            own();
            failWithStuckMount();
            advance(600_000);
            assertEquals(boots == 0, isResetPending());
            machine.units.stuck = "";
            advance(60_000);
            boot();
        }
    }

    @Test
    void instanceThatWasHealthyResetsTheHostAgain() {
        assertTrue(new SingletonRecords(directory).addReset("db"));
        boot();
        own();
        failWithStuckMount();
        advance(RESET_MILLIS + 1000);
        assertTrue(isResetPending());
    }

    @Test
    void pathSwitchIsReportedButTolerated() {
        own();
        disk.hangs = true;
        advance(DB.diskTimeoutMillis() - 1000);
        assertProblems("disk_failed");
        disk.resume();
        advance(60_000);
        assertTrue(db().isServing());
        assertProblems();
    }

    @Test
    void pauseOfTheSupervisorDoesNotUseUpTheDiskTimeout() {
        own();
        disk.hangs = true;
        advance(4000);
        machine.loop.sleepMillis(600_000);
        advance(4000);
        assertTrue(db().isServing());
    }

    @Test
    void ownerWithAHungDiskStaysUntilThereIsASuccessorAndAddsNoProbes() {
        own();
        faults.setSuccessors(Set.of());
        disk.hangs = true;
        advance(600_000);
        assertTrue(db().isServing());
        faults.setSuccessors(Set.of("db"));
        advance(OwnerFaults.SUCCESSOR_MILLIS + 2000);
        assertTrue(db().isStandby());
        assertEquals(Map.of("db", Availability.UNAVAILABLE), units.availability());
        assertEquals(1, disk.blocked.size());
    }

    @Test
    void ownerGivesWayOnlyToASuccessorThatHasBeenReadyWithoutInterruption() {
        own();
        faults.setSuccessors(Set.of());
        disk.hangs = true;
        advance(DB.diskTimeoutMillis() + 5000);
        faults.setSuccessors(Set.of("db"));
        machine.loop.advanceMillis(OwnerFaults.SUCCESSOR_MILLIS - 1000);
        faults.setSuccessors(Set.of());
        faults.setSuccessors(Set.of("db"));
        machine.loop.advanceMillis(OwnerFaults.SUCCESSOR_MILLIS - 1000);
        faults.setSuccessors(Set.of("db"));
        assertTrue(db().isServing());
        machine.loop.advanceMillis(1000);
        assertFalse(db().isServing());
    }

    @Test
    void frozenSingletonDoesNotGiveWay() {
        Permit permit = own();
        FrozenPermits.setFrozen(permit, true);
        disk.hangs = true;
        advance(2 * DB.diskTimeoutMillis());
        assertTrue(db().isServing());
        FrozenPermits.setFrozen(permit, false);
        advance(500);
        assertFalse(db().isServing());
    }

    @Test
    void readOnlyFileSystemRestartsTheInstanceWithoutASuccessor() {
        own();
        faults.setSuccessors(Set.of());
        disk.state = DiskProbe.State.ABORTED;
        advance(4000);
        assertEquals(List.of("TERM"), machine.signals);
    }

    @Test
    void idleNodeWithdrawsBeforeAnOwnerWouldBeResetForIt() {
        disk.hangs = true;
        advance(OwnerFaults.RESET_MARGIN_MILLIS - 2000);
        assertEquals(Map.of("db", Availability.UNAVAILABLE), units.availability());
        assertProblems("disk_unavailable");
        disk.resume();
        advance(500);
        assertEquals(Map.of(), units.availability());
    }

    @Test
    void deviceInUseOnAnIdleNodePreventsEveryStart() {
        assertFalse(units.disks().mayBeInUseNow("db"));
        disk.mountPoint = Optional.of("/mnt");
        assertTrue(units.disks().mayBeInUseNow("db"));
        disk.mountPoint = Optional.empty();
        disk.state = DiskProbe.State.IN_USE;
        advance(4000);
        assertEquals(Map.of("db", Availability.UNCOORDINATED), units.availability());
        assertProblems("mount_without_singleton");
    }

    @Test
    void ownerGivesWayForALastingLossOfItsAddress() {
        own();
        isAddressBlocked = true;
        advance(AddressFitness.BLOCKED_MILLIS - 1000);
        isAddressBlocked = false;
        advance(10_000);
        assertTrue(db().isServing());
        isAddressBlocked = true;
        advance(20_000);
        assertTrue(db().isStandby());
        assertEquals(Fitness.Level.UNFIT, addresses.fitness("db").level());
        isAddressBlocked = false;
        advance(2000);
        assertEquals(Fitness.FIT, addresses.fitness("db"));
    }

    @Test
    void ownerThatLosesItsAddressHasThePlannedTime() {
        own();
        machine.exitsOnWarning = false;
        isAddressBlocked = true;
        advance(AddressFitness.BLOCKED_MILLIS + 60_000);
        assertTrue(db().isStopping());
        assertFalse(isResetPending());
        machine.exitLastInstance(0);
        advance(1000);
        assertTrue(db().isStandby());
    }

    @Test
    void dangerStopsOnlyANewInstance() {
        HazardWatch hazards = new HazardWatch(machine.loop, machine.units, supervisor);
        own();
        hazards.check();
        advance(20_000);
        machine.units.danger = Optional.of("its container runs outside its unit");
        hazards.check();
        advance(20_000);
        assertTrue(db().isServing());
        new HazardWatch(machine.loop, machine.units, supervisor).check();
        advance(2000);
        assertFalse(db().isServing());
    }

    @Test
    void proofSurvivesARestartButNotAChangedSectionOrAFailure() {
        new SingletonRecords(directory).setProven(DB);
        SingletonRecords records = new SingletonRecords(directory);
        assertTrue(records.isProven(DB));
        assertFalse(records.isProven(DB.withDiskReservation()));
        records.gaveUp("db", "exited with status 1");
        assertFalse(new SingletonRecords(directory).isProven(DB));
    }

    private void loseProgram() {
        machine.problems.put("db", "there is no program");
        var _ = fitness.checkForQuery();
        advance(OwnerFaults.SUCCESSOR_MILLIS + 2000);
    }

    @Test
    void failedCheckOfTheHostStopsNoInstanceThatRuns() {
        own();
        loseProgram();
        assertTrue(db().isServing());
        assertEquals(Fitness.FIT, fitness.of("db"));
        assertEquals(Map.of("db", "There is no program."), fitness.hostProblems());
    }

    @Test
    void ownerThatCannotRunItsHealthCheckGivesWayOnlyToASuccessor() {
        machine.canCheck = false;
        faults.setSuccessors(Set.of());
        own();
        loseProgram();
        assertFalse(db().isStandby());
        faults.setSuccessors(Set.of("db"));
        advance(OwnerFaults.SUCCESSOR_MILLIS + 2000);
        assertTrue(db().isStandby());
        assertEquals(Fitness.Level.UNFIT, fitness.of("db").level());
    }

    @Test
    void obstacleThatOnlyAnOwnerSeesIsRemembered() {
        own();
        isAddressBlocked = true;
        advance(AddressFitness.BLOCKED_MILLIS + 2000);
        isAddressBlocked = false;
        advance(AddressFitness.RETRY_MILLIS - 10_000);
        assertEquals(Fitness.Level.UNFIT, addresses.fitness("db").level());
        advance(20_000);
        assertEquals(Fitness.FIT, addresses.fitness("db"));
    }
}
