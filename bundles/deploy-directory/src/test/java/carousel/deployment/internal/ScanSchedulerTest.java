package carousel.deployment.internal;

import static carousel.deployment.internal.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ScanSchedulerTest {
    private static final Mounts LOCAL = new Mounts("/dev/sda / ext4 rw 0 0\n");

    private final AtomicInteger scans = new AtomicInteger();

    private ScanScheduler start(Path directory, ScanScheduler.MountTable mounts) {
        return new ScanScheduler(List.of(directory), 1, () -> scans.incrementAndGet() > 0, mounts);
    }

    private interface Change {
        void make() throws IOException;
    }

    private void assertScannedAfter(ScanScheduler scheduler, Change change) throws Exception {
        await("the scans end", scheduler::isIdle);
        int before = scans.get();
        change.make();
        await("two scans follow the change", () -> scans.get() >= before + 2);
    }

    @Test
    void scansAfterChangesInMissingNestedAndLinkedDirectories(@TempDir Path root) throws Exception {
        Path deploy = root.resolve("missing/deploy");
        Path elsewhere = Files.createDirectory(root.resolve("elsewhere"));
        try (ScanScheduler scheduler = start(deploy, () -> LOCAL)) {
            assertScannedAfter(scheduler, () -> Files.createDirectories(deploy.resolve("nested")));
            assertScannedAfter(scheduler, () -> Files.createFile(deploy.resolve("nested/a")));
            assertScannedAfter(scheduler, () -> Files.createSymbolicLink(deploy.resolve("b"), elsewhere.resolve("b")));
            assertScannedAfter(scheduler, () -> Files.createFile(elsewhere.resolve("b")));
            assertScannedAfter(scheduler, () -> Files.writeString(elsewhere.resolve("b"), "changed in place"));
            assertScannedAfter(scheduler, () -> Files.createSymbolicLink(deploy.resolve("cycle"), Path.of("cycle")));
            assertScannedAfter(scheduler, () -> Files.createSymbolicLink(deploy.resolve("self"), Path.of(".")));
            assertScannedAfter(scheduler, () -> Files.move(deploy, root.resolve("old")));
            assertScannedAfter(scheduler, () -> Files.createDirectory(deploy));
            assertScannedAfter(scheduler, () -> Files.delete(deploy));
        }
    }

    @Test
    void ignoresOtherEntriesOfTheParentDirectory(@TempDir Path root) throws Exception {
        Path parent = root.toRealPath();
        WatchPlan plan = WatchPlan.of(List.of(Files.createDirectory(parent.resolve("deploy"))));
        assertEquals(Set.of(parent, parent.resolve("deploy")), plan.directories());
        assertTrue(plan.includes(parent, Path.of("deploy")));
        assertFalse(plan.includes(parent, Path.of("state")));
        assertFalse(plan.needsModifications(parent));
    }

    @Test
    void reportsAChangeWhoseEventWasDropped(@TempDir Path root) throws Exception {
        AtomicBoolean changed = new AtomicBoolean();
        try (DirectoryChanges changes =
                new DirectoryChanges(List.of(root.resolve("deploy")), () -> changed.set(true))) {
            assertTrue(changes.refresh(LOCAL));
            assertFalse(changes.refresh(LOCAL));
            // The lock keeps the events from being read. The JDK queues at most 512 of them per directory.
            synchronized (changes) {
                for (int i = 0; i < 600; i++) {
                    Files.createFile(root.resolve("other" + i));
                }
                Files.createDirectory(root.resolve("deploy"));
            }
            await("the change is reported", changed::get);
        }
    }

    @Test
    void repeatsAScanThatWasNotAccepted(@TempDir Path root) throws Exception {
        try (ScanScheduler scheduler =
                new ScanScheduler(List.of(root), 1, () -> scans.incrementAndGet() > 10, () -> LOCAL)) {
            await("the scans end", scheduler::isIdle);
            assertEquals(12, scans.get());
        }
    }

    @Test
    void pollsWhileInotifyCannotBeUsed(@TempDir Path root) throws Exception {
        AtomicBoolean local = new AtomicBoolean();
        Mounts network = new Mounts("server:/export / nfs4 rw 0 0\n");
        try (ScanScheduler scheduler = start(root, () -> local.get() ? LOCAL : network)) {
            await("scans continue without a change", () -> scans.get() > 100);
            local.set(true);
            assertScannedAfter(scheduler, () -> Files.createFile(root.resolve("a")));
        }
    }

    @Test
    void findsWhereInotifyMissesChanges() throws Exception {
        Mounts mounts = new Mounts("""
                overlay / overlay rw 0 0
                tmpfs /my\\040share tmpfs rw 0 0
                server:/export /my\\040share nfs4 rw 0 0
                /dev/sda /my\\040share/local xfs rw 0 0
                /dev/sda /etc/carousel/a.cfg ext4 rw 0 0
                """);
        mounts.requireLocal(Path.of("/my shared"));
        mounts.requireLocal(Path.of("/my share/local/deploy"));
        assertThrows(IOException.class, () -> mounts.requireLocal(Path.of("/my share/deploy")));
        mounts.requireUnmounted(Path.of("/etc/carousel/b.cfg"));
        assertThrows(IOException.class, () -> mounts.requireUnmounted(Path.of("/etc/carousel/a.cfg")));
    }
}
