package carousel.service.mon.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.os.HostWatchdog;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.FakeNode;
import carousel.itest.doubles.Reports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the handling of failed resources. The device and the system calls are fakes, so no machine is reset. */
class WatchdogServiceTest {
    private static final String PROCESS = "resources.process.77.";

    @TempDir
    Path directory;

    private final FakeNode node = new FakeNode(1, null) {
        @Override
        public Path stateDirectory() {
            return directory;
        }
    };
    private final FakeIcmap map = new FakeIcmap();
    private final List<String> done = new ArrayList<>();
    private AtomicReference<@Nullable Runnable> expiry = new AtomicReference<>();
    private boolean isExiting;
    private int exitStatus;
    private WatchdogService service;

    private final FakeWatchdogs system = new FakeWatchdogs(done);

    @BeforeEach
    void setUp() throws IOException {
        service = newService();
        boot();
    }

    private void boot() throws IOException {
        Files.writeString(directory.resolve("boot_id"), UUID.randomUUID() + "\n");
        newProcess();
    }

    private void newProcess() {
        expiry = new AtomicReference<>();
        isExiting = false;
        exitStatus = 0;
        done.clear();
        newBundle();
    }

    private WatchdogService newService() {
        return new WatchdogService(new WatchdogProcess(
                Runnable::run,
                directory.resolve("boot_id"),
                KeeperScope.NOT_NEEDED,
                () -> isExiting,
                () -> exitStatus,
                expiry));
    }

    private void newBundle() {
        service = newService();
        service.bind(map);
        service.bindSystem(system);
    }

    private void start(String device) {
        map.set("resources.watchdog_device", CmapValue.of(device));
        map.set("resources.watchdog_timeout", CmapValue.unsigned32(2));
        service.attach(node);
    }

    private void shutDown() {
        isExiting = true;
        service.detach();
    }

    private void crash() {
        service.nodeFailed();
        shutDown();
    }

    private boolean sendsKeepalives() {
        int before = Collections.frequency(done, "tickle");
        node.loop.advanceMillis(1000);
        return Collections.frequency(done, "tickle") > before;
    }

    private void failResource() {
        process("watchdog", "failed");
        node.loop.advanceMillis(6000);
        assertFalse(sendsKeepalives());
        map.deleteAll(PROCESS);
        done.clear();
    }

    private void process(String recovery, String state) {
        map.set(PROCESS + "recovery", CmapValue.of(recovery));
        map.set(PROCESS + "poll_period", CmapValue.unsigned64(1000));
        map.set(PROCESS + "state", CmapValue.of(state));
        map.set(PROCESS + "last_updated", CmapValue.unsigned64(node.loop.nanoTime()));
    }

    private HostWatchdog.Hold hold(AtomicBoolean isOverdue) {
        start("/dev/fake");
        node.loop.run();
        return service.hold(isOverdue::get).orElseThrow();
    }

    @Test
    void sendsNoKeepaliveWhileAHoldIsOverdue() {
        AtomicBoolean isOverdue = new AtomicBoolean();
        HostWatchdog.Hold hold = hold(isOverdue);
        assertTrue(sendsKeepalives());
        isOverdue.set(true);
        assertFalse(sendsKeepalives());
        assertFalse(hold.isResetPending());
        done.clear();
        hold.release();
        node.loop.run();
        assertEquals(List.of("tickle"), done);
    }

    @Test
    void cleanStopDisarmsOnlyWhenTheLastHoldIsReleased() {
        HostWatchdog.Hold first = hold(new AtomicBoolean());
        HostWatchdog.Hold second = service.hold(() -> false).orElseThrow();
        shutDown();
        assertTrue(first.isResetPending());
        first.release();
        assertFalse(sendsKeepalives());
        assertFalse(done.contains("close"));
        second.release();
        assertTrue(done.contains("close"));
    }

    @Test
    void releaseDoesNotDisarmAfterACrash() {
        HostWatchdog.Hold hold = hold(new AtomicBoolean());
        crash();
        hold.release();
        assertFalse(done.contains("close"));
    }

    @Test
    void grantsNoHoldUnlessTheDeviceIsArmedAndHealthy() {
        start("/dev/missing");
        assertTrue(service.hold(() -> false).isEmpty());
        newProcess();
        start("/dev/fake");
        assertTrue(service.resetMillis() > 0);
        failResource();
        assertEquals(0, service.resetMillis());
        assertTrue(service.hold(() -> false).isEmpty());
    }

    @Test
    void resetTimeAllowsForTheKeepaliveAtTheExitOfTheProcess() {
        system.deviceSeconds = 5;
        long expiryMillis = 5000L * WatchdogDrivers.timeoutsUntilReset(directory, "/dev/fake");
        assertEquals(2 * expiryMillis, hold(new AtomicBoolean()).resetMillis());
    }

    @Test
    void allowsTwoTimeoutsForIntelsTimer() throws IOException {
        Path device = Files.createFile(directory.resolve("watchdog"));
        assertEquals(1, WatchdogDrivers.timeoutsUntilReset(directory, device.toString()));
        Path alias =
                Files.createDirectories(directory.resolve("watchdog0/device")).resolve("modalias");
        Files.writeString(alias, "platform:iTCO_wdt\n");
        assertEquals(2, WatchdogDrivers.timeoutsUntilReset(directory, device.toString()));
    }

    @Test
    void sendsTwoKeepalivesPerTimeoutAndClosesCleanly() {
        start("/dev/fake");
        node.loop.advanceMillis(2000);
        service.detach();
        node.loop.advanceMillis(2000);
        assertEquals(List.of("open 2", "tickle", "tickle", "tickle", "close"), done);
    }

    @Test
    void handlesLateOrReplacedNativeService() {
        service.unbindSystem(system);
        start("/dev/fake");
        node.loop.advanceMillis(2000);
        assertEquals(List.of(), done);
        service.bindSystem(system);
        service.unbindSystem(system);
        service.bindSystem(new FakeWatchdogs(done));
        node.loop.advanceMillis(1000);
        assertEquals(List.of("open 2", "tickle", "tickle"), done, "an open device stays as it is");
    }

    @Test
    void opensNothingWithoutDevice() {
        service.attach(node);
        service.detach();
        start("off");
        service.detach();
        start("/dev/none");
        node.loop.advanceMillis(10_000);
        assertEquals(List.of(), done);
        assertEquals(CmapValue.unsigned32(2), map.keys.get("resources.watchdog_timeout"));
    }

    @Test
    void silentApplicationStopsKeepalives() {
        start("/dev/fake");
        process("quit", "running");
        for (int i = 0; i < 10; i++) {
            node.loop.advanceMillis(1000);
            map.set(PROCESS + "last_updated", CmapValue.unsigned64(node.loop.nanoTime()));
        }
        assertTrue(done.size() > 10, done.toString());
        node.loop.advanceMillis(2000);
        int keepalives = done.size();
        node.loop.advanceMillis(10_000);
        assertEquals(keepalives, done.size());
        shutDown();
        assertEquals("close", done.get(done.size() - 1));
    }

    @Test
    void ignoresSilenceOfStoppedApplication() {
        start("/dev/fake");
        process("quit", "stopped");
        node.loop.advanceMillis(10_000);
        assertEquals(12, done.size(), "opened, and tickled each second");
    }

    @Test
    void performsConfiguredRecovery() {
        start("off");
        process("reboot", "running");
        map.set(PROCESS + "state", CmapValue.of("failed"));
        node.loop.advanceMillis(1000);
        assertEquals(List.of("restart"), done);
        node.loop.advanceMillis(10_000);
        assertEquals(List.of("restart"), done, "once is enough");
        map.set(PROCESS + "recovery", CmapValue.of("shutdown"));
        node.loop.advanceMillis(1000);
        assertEquals(List.of("restart", "power off"), done);
        map.set(PROCESS + "recovery", CmapValue.of("none"));
        node.loop.advanceMillis(1000);
        map.delete(PROCESS + "recovery");
        assertEquals(List.of("restart", "power off"), done);
        assertEquals(0, node.loop.runningTimers());
    }

    @Test
    void failureOfTheNodeLeavesTheDeviceArmed() {
        start("/dev/fake");
        service.nodeFailed();
        node.loop.advanceMillis(10_000);
        service.unbind(map);
        shutDown();
        assertEquals(List.of("open 2", "tickle"), done);
    }

    @Test
    void failureOfTheNodeAfterThatOfAResourceLeavesTheDeviceArmed() {
        start("/dev/fake");
        failResource();
        crash();
        assertEquals(List.of(), done);
    }

    @Test
    void failureOfTheNodeAfterARestartOfTheBundleLeavesTheDeviceArmed() {
        start("/dev/fake");
        failResource();
        service.detach();
        newBundle();
        service.attach(node);
        crash();
        assertEquals(List.of(), done);
    }

    @Test
    void resourceThatFailedBeforeTheStartStopsTheKeepalives() {
        process("watchdog", "failed");
        start("/dev/fake");
        node.loop.advanceMillis(6000);
        assertFalse(sendsKeepalives());
        assertEquals(
                "watchdog_reset_pending", Reports.problemsOf(service).get(0).kind());
    }

    @Test
    void fatalExitStatusLeavesTheDeviceArmed() {
        start("/dev/fake");
        service.synchronised();
        exitStatus = 15;
        shutDown();
        assertEquals(List.of("open 2", "tickle"), done);
    }

    @Test
    void failedStartDisarmsTheDevice() {
        start("/dev/fake");
        exitStatus = 18;
        shutDown();
        assertEquals(List.of("open 2", "tickle", "close"), done);
    }

    @Test
    void replacementOfTheMapDoesNotInterruptTheKeepalives() {
        start("/dev/fake");
        service.unbind(map);
        assertTrue(sendsKeepalives());
        service.bind(map);
        assertEquals(List.of("open 2", "tickle", "tickle"), done);
    }

    @Test
    void restartsOfBundlesDoNotResumeTheKeepalives() {
        start("/dev/fake");
        failResource();
        service.unbind(map);
        service.bind(map);
        node.loop.advanceMillis(10_000);
        service.detach();
        service.attach(node);
        node.loop.advanceMillis(10_000);
        service.detach();
        newBundle();
        service.attach(node);
        node.loop.advanceMillis(10_000);
        assertEquals(List.of(), done);
        shutDown();
        assertEquals(List.of("close"), done, "a clean shutdown disarms, as in Corosync");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6, 120, 600})
    void restartedProcessDoesNotOpenTheDeviceBeforeItsTimerHasExpired(int seconds) {
        system.deviceSeconds = seconds;
        start("/dev/fake");
        long resetMillis = service.resetMillis();
        crash();
        newProcess();
        start("/dev/fake");
        node.loop.advanceMillis(resetMillis - 1);
        assertEquals(List.of(), done);
        node.loop.advanceMillis(1);
        assertEquals(List.of("open 2", "tickle"), done);
    }

    @Test
    void cleanStopOfTheRestartedProcessDoesNotForgetTheCrash() {
        start("/dev/fake");
        crash();
        newProcess();
        start("/dev/fake");
        shutDown();
        newProcess();
        start("/dev/fake");
        node.loop.advanceMillis(3999);
        assertEquals(List.of(), done);
    }

    @Test
    void opensTheDeviceImmediatelyAfterARebootOrACleanStop() throws IOException {
        start("/dev/fake");
        crash();
        boot();
        start("/dev/fake");
        assertEquals(List.of("open 2", "tickle"), done);
        shutDown();
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(directory.resolve("boot_id")), files.toList());
        }
        newProcess();
        start("/dev/fake");
        assertEquals(List.of("open 2", "tickle"), done);
    }

    @Test
    void crashWithoutAnOpenDeviceDoesNotDelayTheNextStart() {
        start("/dev/none");
        crash();
        newProcess();
        start("/dev/fake");
        assertEquals(List.of("open 2", "tickle"), done);
    }

    /** Each resource has been silent for the given time when it is checked for the first time. */
    @ParameterizedTest
    @CsvSource({
        "running, 6000, 9000, false",
        "running, 6000, 9001, true",
        "unknown, 6000, 9001, true",
        "disabled, 6000, 0, true",
        "failed, 6000, 0, true",
        "stopped, 6000, 99000, false",
        "waiting for quorum, 6000, 99000, false",
        "running, 0, 99000, false",
        "running, 100, 9000, false",
        "running, 100, 9001, true",
        "running, 200000, 300000, false",
        "running, 200000, 300001, true",
    })
    void toleratesHalfAPeriod(String state, long periodMillis, long silentMillis, boolean fails) {
        start("off");
        node.loop.advanceMillis(1_000_000);
        process("reboot", state);
        map.set(PROCESS + "poll_period", CmapValue.unsigned64(periodMillis));
        long checkNanos = node.loop.nanoTime() + TimeUnit.SECONDS.toNanos(6);
        map.set(
                PROCESS + "last_updated",
                CmapValue.unsigned64(checkNanos - TimeUnit.MILLISECONDS.toNanos(silentMillis)));
        node.loop.advanceMillis(6000);
        assertEquals(fails ? List.of("restart") : List.of(), done);
    }

    @Test
    void resourceThatWasNeverUpdatedDoesNotFail() {
        start("/dev/fake");
        process("quit", "running");
        map.set(PROCESS + "last_updated", CmapValue.unsigned64(0));
        node.loop.advanceMillis(60_000);
        assertTrue(sendsKeepalives());
    }

    @Test
    void newResourceHasSixSecondsForItsFirstUpdate() {
        start("off");
        process("reboot", "running");
        map.delete(PROCESS + "state");
        map.delete(PROCESS + "last_updated");
        map.set(PROCESS + "state", CmapValue.of("running"));
        node.loop.advanceMillis(5999);
        assertEquals(List.of(), done);
        node.loop.advanceMillis(1);
        assertEquals(List.of("restart"), done);
    }

    @Test
    void changeOfTheStateRestartsTheTimer() {
        start("off");
        process("reboot", "waiting for quorum");
        node.loop.advanceMillis(60_999);
        map.set(PROCESS + "state", CmapValue.of("running"));
        node.loop.advanceMillis(999);
        assertEquals(List.of(), done);
        node.loop.advanceMillis(1);
        assertEquals(List.of("restart"), done);
    }
}
