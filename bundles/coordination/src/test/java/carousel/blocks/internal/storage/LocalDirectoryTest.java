package carousel.blocks.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.Syncs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the operations on which the store relies reach the real file system. */
class LocalDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void syncOfAFileReachesTheDisk() throws Exception {
        try (Directory local = new LocalDirectory(directory);
                var file = local.write("log")) {
            file.write(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
            file.truncate(2);

            assertEquals(List.of("log"), Syncs.during(directory, file::sync));
            assertEquals(2, local.length("log"));
            try (var in = local.read("log")) {
                assertEquals(1, in.read());
            }
        }
    }

    @Test
    void syncOfTheDirectoryReachesTheDisk() throws Exception {
        Files.createFile(directory.resolve("draft"));
        try (Directory local = new LocalDirectory(directory)) {
            local.rename("draft", "manifest");

            assertEquals(List.of("."), Syncs.during(directory, local::sync));
            assertEquals(List.of("manifest"), local.list());
        }
    }

    @Test
    void newDirectoryIsSyncedIntoItsAncestors() throws Exception {
        try (Directory local = new LocalDirectory(directory.resolve("data/raft"))) {
            assertEquals(List.of("data", "."), Syncs.during(directory.toRealPath(), () -> assertTrue(local.tryLock())));
        }
    }

    @Test
    void copyIsSyncedBeforeAndAfterItGetsItsName() throws Exception {
        Files.createFile(directory.resolve("log"));
        Files.createDirectory(directory.resolve("discarded-1"));
        try (Directory local = new LocalDirectory(directory)) {
            assertEquals(
                    List.of("discarded.tmp/log", "discarded.tmp", "."),
                    Syncs.during(
                            directory,
                            () -> assertEquals(
                                    directory.resolve("discarded-2").toString(),
                                    local.copyToSubdirectory(Set.of("log")))));
        }
    }

    @Test
    void onlyOneStoreHoldsTheLock() throws Exception {
        try (Directory first = new LocalDirectory(directory);
                Directory second = new LocalDirectory(directory)) {
            assertTrue(first.tryLock());
            assertFalse(second.tryLock());
        }
        try (Directory third = new LocalDirectory(directory)) {
            assertTrue(third.tryLock());
        }
    }

    @Test
    void lockOfAnotherProcessIsRespected() throws Exception {
        Process other = startLockingProcess();
        try (Directory local = new LocalDirectory(directory)) {
            assertEquals("true", other.inputReader().readLine());
            assertFalse(local.tryLock());
        } finally {
            other.destroyForcibly().waitFor();
        }
    }

    /** Starts a process that prints whether it has got the lock, and keeps it until its input ends. */
    private Process startLockingProcess() throws IOException {
        Path source = Files.writeString(directory.resolve("Locker.java"), """
                class Locker {
                    public static void main(String[] arguments) throws Exception {
                        try (var file = new java.io.RandomAccessFile(arguments[0], "rw")) {
                            System.out.println(file.getChannel().tryLock() != null);
                            System.in.read();
                        }
                    }
                }
                """);
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Path lock = directory.resolve("lock");
        return new ProcessBuilder(java.toString(), source.toString(), lock.toString()).start();
    }

    @Test
    void reopenedStoreSyncsItsManifestAndThenTheDeletionOfLeftovers() throws Exception {
        try (ReplicaStore store = DiskStore.in(directory, "node 1")) {
            store.open();
        }
        Path leftover = Files.createFile(directory.resolve(Manifest.TEMPORARY_NAME));

        try (ReplicaStore store = DiskStore.in(directory, "node 1")) {
            assertEquals(List.of(".", "."), Syncs.during(directory, store::open));
        }
        assertFalse(Files.exists(leftover));
    }
}
