package carousel.service.mon.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.os.HostWatchdog.Hold;
import carousel.api.internal.os.SystemCallException;
import carousel.api.internal.os.Watchdogs.Keeper;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.FakeNode;
import carousel.itest.doubles.Reports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the node promises a reset only while it can protect it, and that the status shows when it cannot. */
class PendingResetTest {
    @TempDir
    Path directory;

    private final FakeNode node = new FakeNode(1, null) {
        @Override
        public Path stateDirectory() {
            return directory;
        }
    };
    private final List<String> done = new ArrayList<>();
    private final FakeWatchdogs system = new FakeWatchdogs(done);
    private final IOException busy = new SystemCallException("Device or resource busy", 16);
    private KeeperScope scope = KeeperScope.NOT_NEEDED;

    private WatchdogService start() {
        FakeIcmap map = new FakeIcmap();
        map.set("resources.watchdog_device", CmapValue.of("/dev/fake"));
        WatchdogService service = new WatchdogService(new WatchdogProcess(
                Runnable::run, directory.resolve("boot_id"), scope, () -> false, () -> 0, new AtomicReference<>()));
        service.bind(map);
        service.bindSystem(system);
        service.attach(node);
        node.loop.run();
        return service;
    }

    private static Problem assertProblem(String kind, WatchdogService service) {
        List<Problem> problems = Reports.problemsOf(service);
        assertEquals(List.of(kind), problems.stream().map(Problem::kind).toList());
        return problems.get(0);
    }

    private static void assertProtects(WatchdogService service) {
        assertEquals(List.of(), Reports.problemsOf(service));
        assertTrue(service.resetMillis() > 0);
        assertFalse(service.isArming());
    }

    private List<Boolean> runningKeepers() {
        return system.keepers.stream().map(Keeper::isRunning).toList();
    }

    @Test
    void grantsNoHoldUntilTheKeeperIsReady() {
        system.keeperOutput = "";
        WatchdogService service = start();
        assertTrue(service.hold(() -> false).isEmpty());
        assertTrue(service.isArming());
        node.loop.advanceMillis(31_000);
        assertFalse(service.isArming());
        assertProblem("watchdog_unprotected", service);
        system.keeperOutput = "ready\n";
        node.loop.advanceMillis(10_000);
        assertProtects(service);
        assertEquals(List.of(false, true), runningKeepers());
        assertEquals(1, node.loop.runningTimers(), "only the keepalives wake the node");
    }

    @Test
    void reportsTheOutputOfAKeeperThatFails() {
        system.keeperOutput = "Access denied\n";
        WatchdogService service = start();
        system.keepers.get(0).kill();
        node.loop.advanceMillis(100);
        assertTrue(assertProblem("watchdog_unprotected", service).message().contains("Access denied"));
    }

    @Test
    void grantsNoHoldIfSystemdWouldKillTheKeeper() {
        scope = KeeperScope.NOT_PERMITTED;
        assertTrue(start().hold(() -> false).isEmpty());
    }

    @Test
    void replacesAKeeperThatIsNotFoundInItsScope() {
        scope = KeeperScope.OWN;
        assertTrue(start().hold(() -> false).isPresent());
        node.loop.advanceMillis(500);
        assertEquals(List.of(false, true), runningKeepers());
    }

    @Test
    void holderCanRequestAResetWhileTheKeeperIsMissing() {
        WatchdogService service = start();
        Hold hold = service.hold(() -> false).orElseThrow();
        system.keeperFailure = new IOException("Resource temporarily unavailable");
        system.keepers.get(0).kill();
        node.loop.advanceMillis(500);
        assertProblem("watchdog_unprotected", service);
        assertFalse(hold.isResetPending());
        Hold request = service.hold(() -> true).orElseThrow();
        node.loop.run();
        assertProblem("watchdog_reset_pending", service);
        request.release();
        system.keeperFailure = null;
        node.loop.advanceMillis(10_000);
        assertProtects(service);
    }

    @Test
    void restartedBundleWaitsForTheRelease() {
        WatchdogService old = start();
        Hold hold = old.hold(() -> false).orElseThrow();
        old.detach();
        done.clear();
        WatchdogService service = start();
        node.loop.advanceMillis(3000);
        assertProblem("watchdog_reset_pending", service);
        assertEquals(List.of(), done);
        assertEquals(List.of(true), runningKeepers());
        hold.release();
        node.loop.advanceMillis(1000);
        assertProtects(service);
        assertEquals(List.of(false, true), runningKeepers());
    }

    @Test
    void restartedNodeWaitsForTheExitOfTheOldKeeper() {
        WatchdogService old = start();
        long resetMillis = old.resetMillis();
        old.nodeFailed();
        old.detach();
        assertProblem("watchdog_reset_pending", old);
        assertEquals(List.of(true), runningKeepers());
        system.deviceFailure = busy;
        WatchdogService service = start();
        node.loop.advanceMillis(resetMillis + 2000);
        system.deviceFailure = null;
        node.loop.advanceMillis(1000);
        assertProtects(service);
    }

    @Test
    void namesTheSettingOfSystemdAndNeverTakesABusyDeviceLater() {
        system.deviceFailure = busy;
        WatchdogService service = start();
        system.deviceFailure = null;
        node.loop.advanceMillis(60_000);
        assertTrue(assertProblem("watchdog_unavailable", service).advice().contains("RuntimeWatchdogSec=off"));
        assertEquals(List.of(), done);
    }

    @Test
    void grantsNoHoldWhileKeepalivesFail() {
        WatchdogService service = start();
        system.deviceFailure = new IOException("No such device");
        node.loop.advanceMillis(3000);
        assertProblem("watchdog_failing", service);
        assertTrue(service.hold(() -> false).isEmpty());
        system.deviceFailure = null;
        node.loop.advanceMillis(3000);
        assertProtects(service);
    }

    @Test
    void unreadableDirectoryIsNoEvidenceOfADisarmedDevice() {
        assertFalse(new ArmedMarker(directory.resolve("missing"), directory.resolve("boot_id")).isAbsent());
    }

    @Test
    void keeperLeavesTheUnitOfTheNodeUnderSystemd() {
        scope = KeeperScope.OWN;
        start();
        assertEquals(List.of("systemd-run", "--scope"), system.keeperCommand.subList(0, 2));
        assertTrue(system.keeperCommand.contains("--property=DefaultDependencies=no"));
    }

    /** Runs the real script with a regular file as its device, and scaled to a tenth of its time. */
    private Process runKeeper(String redirection) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" " + redirection, "sh"));
        system.keeperCommand.forEach(argument -> command.add(argument.replace(" -t 1 ", " -t 0.1 ")));
        return new ProcessBuilder(command).directory(directory.toFile()).start();
    }

    @Test
    void keeperOutlivesTheNodeByTheResetTimeDespiteSigtermAndWritesNothing() throws Exception {
        system.deviceSeconds = 2;
        long resetMillis = start().resetMillis();
        assertTrue(system.keeperCommand.toString().contains(" -t 1 "));
        Process keeper = runKeeper("3> device");
        assertEquals("ready", keeper.inputReader().readLine());
        keeper.toHandle().destroy();
        assertFalse(keeper.waitFor(300, TimeUnit.MILLISECONDS));

        long exitNanos = System.nanoTime();
        keeper.getOutputStream().close();
        keeper.waitFor();

        assertTrue(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - exitNanos) >= resetMillis / 10);
        assertEquals(0, Files.size(directory.resolve("device")));
    }

    @Test
    void keeperWithoutTheDeviceIsNotReady() throws IOException {
        start();
        Process keeper = runKeeper("3>&-");
        keeper.getOutputStream().close();
        assertEquals(List.of(), keeper.inputReader().lines().toList());
    }
}
