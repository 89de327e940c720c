package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.os.SharedMemory.Region;
import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Uses real mappings. A second mapping and glibc's semaphore functions play the client. */
@EnabledOnOs(OS.LINUX)
class LibCSharedMemoryTest {
    private static final int SEMAPHORE = 64;

    /** The C functions that a client calls. */
    interface Other extends Library {
        int sem_post(Pointer semaphore);

        int sem_wait(Pointer semaphore);

        int getuid();

        int getgid();
    }

    @TempDir
    private Path directory;

    private final Other other = Native.load("c", Other.class);
    private final LibCSharedMemory memory = new LibCSharedMemory();
    private final int pageBytes = memory.pageBytes();

    private Region create(String name, int sizeBytes, boolean doubled) throws Exception {
        return memory.create(directory.resolve(name), sizeBytes, other.getuid(), other.getgid(), doubled);
    }

    private MappedByteBuffer mapped(String name) throws Exception {
        try (FileChannel channel =
                FileChannel.open(directory.resolve(name), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return channel.map(MapMode.READ_WRITE, 0, channel.size());
        }
    }

    @Test
    void sharesWritesWithOtherMappings() throws Exception {
        try (Region region = create("plain", 100, false)) {
            assertEquals(100, region.bytes().capacity());
            region.bytes().put(99, (byte) 7);
            assertEquals(7, mapped("plain").get(99));
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("plain"))));
        }
    }

    @Test
    void doubledMappingWrapsAround() throws Exception {
        try (Region region = create("doubled", pageBytes, true)) {
            region.bytes().putLong(pageBytes - Integer.BYTES, -1);
            MappedByteBuffer seen = mapped("doubled");
            assertEquals(pageBytes, seen.capacity());
            assertEquals(-1, seen.getInt(0));
            assertEquals(-1, seen.getInt(pageBytes - Integer.BYTES));
            assertEquals(0, seen.getInt(Integer.BYTES));
        }
    }

    @Test
    void semaphoreIsCompatibleWithGlibc() throws Exception {
        try (Region region = create("semaphore", pageBytes, false)) {
            region.openSemaphore(SEMAPHORE);
            assertFalse(region.tryTake(SEMAPHORE));
            Pointer semaphore = Native.getDirectBufferPointer(region.bytes()).share(SEMAPHORE);
            assertEquals(0, other.sem_post(semaphore));
            region.post(SEMAPHORE);
            assertEquals(2, region.value(SEMAPHORE));
            assertTrue(region.tryTake(SEMAPHORE));
            assertEquals(0, other.sem_wait(semaphore));
            assertEquals(0, region.value(SEMAPHORE));
        }
    }

    @Test
    void postWakesWaiter() throws Exception {
        try (Region region = create("waited-for", pageBytes, false)) {
            region.openSemaphore(SEMAPHORE);
            Pointer semaphore = Native.getDirectBufferPointer(region.bytes()).share(SEMAPHORE);
            CompletableFuture<Integer> waits = CompletableFuture.supplyAsync(() -> other.sem_wait(semaphore));
            while (region.bytes().getInt(SEMAPHORE + Integer.BYTES) == 0) {
                Thread.onSpinWait(); // until it is counted as a waiter
            }
            region.post(SEMAPHORE);
            assertEquals(0, waits.get(20, TimeUnit.SECONDS));
        }
    }

    /** This must also hold in compiled code, where the JVM would throw the error later. */
    @Test
    void accessToTruncatedFileFailsImmediately() throws Exception {
        try (Region intact = create("intact", pageBytes, false);
                Region lost = create("lost", pageBytes, false)) {
            intact.openSemaphore(SEMAPHORE);
            for (int i = 0; i < 30_000; i++) {
                intact.post(SEMAPHORE);
                assertEquals(1, intact.value(SEMAPHORE));
                assertTrue(intact.tryTake(SEMAPHORE));
            }
            Files.write(directory.resolve("lost"), new byte[0], StandardOpenOption.TRUNCATE_EXISTING);
            for (int i = 0; i < 100; i++) {
                assertThrows(InternalError.class, () -> lost.tryTake(SEMAPHORE));
                assertThrows(InternalError.class, () -> lost.value(SEMAPHORE));
                assertThrows(InternalError.class, () -> lost.post(SEMAPHORE));
            }
            intact.post(SEMAPHORE);
            assertEquals(1, intact.value(SEMAPHORE), "nothing of it is left for others");
        }
    }

    @Test
    void doesNotOverwriteExistingFile() throws Exception {
        Files.writeString(directory.resolve("present"), "text");
        SystemCallException refusal =
                assertThrows(SystemCallException.class, () -> create("present", pageBytes, false));
        assertEquals("File exists (17)", refusal.getMessage());
        assertEquals("text", Files.readString(directory.resolve("present")));
    }

    @Test
    void closedMemoryIsNotTouched() throws Exception {
        Region region = create("closed", pageBytes, true);
        region.close();
        region.close();
        assertThrows(IllegalStateException.class, () -> region.post(SEMAPHORE));
    }
}
