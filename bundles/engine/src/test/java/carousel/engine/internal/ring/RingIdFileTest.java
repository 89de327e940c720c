package carousel.engine.internal.ring;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rule A-1 and the simulator's scenario 40. */
class RingIdFileTest {
    @TempDir
    Path directory;

    @Test
    void createsMissingFileWithSequenceZero() throws IOException {
        assertEquals(0, new RingIdFile(directory, 7).load());
        Path file = directory.resolve("ringid_7");
        assertArrayEquals(new byte[8], Files.readAllBytes(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void sequenceIsKeptInNativeOrderAsCorosyncDoes() throws IOException {
        RingIdFile file = newFile();
        file.store(0x1234);
        file.close();
        assertEquals(0x1234, new RingIdFile(directory, 3).load());
        byte[] bytes = Files.readAllBytes(directory.resolve("ringid_3"));
        assertEquals(
                0x1234, ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getLong());
        RingIdFile later = newFile();
        later.store(0x1238);
        later.close();
        assertEquals(0x1238, later.load());
    }

    @Test
    void scenario40_shortFileIsSequenceZero() throws IOException {
        Files.write(directory.resolve("ringid_3"), new byte[] {1, 2, 3});
        assertEquals(0, new RingIdFile(directory, 3).load());
    }

    @Test
    void scenario40_recreatesUnreadableFileWithSequenceZero() throws IOException {
        Path file = directory.resolve("ringid_3");
        Files.createSymbolicLink(file, file);
        assertEquals(0, new RingIdFile(directory, 3).load());
        assertArrayEquals(new byte[8], Files.readAllBytes(file));
    }

    @Test
    void ignoresLeftoverTemporaryFile() throws IOException {
        Files.write(directory.resolve(".ringid_3.tmp"), new byte[] {1});
        RingIdFile file = newFile();
        file.store(5);
        file.close();
        assertEquals(5, new RingIdFile(directory, 3).load());
    }

    @Test
    void scenario40_errorNamesUnusableDirectory() {
        RingIdFile file = new RingIdFile(directory.resolve("absent"), 3);
        IOException e = assertThrows(IOException.class, file::load);
        assertTrue(String.valueOf(e.getMessage()).contains("absent"), e.getMessage());
    }

    /** Returns an instance that waits for the disk however long it takes. */
    private RingIdFile newFile() {
        return new RingIdFile(directory, 3, 60, 60_000, RingIdFile.newWriter());
    }

    private long onDisk() throws IOException {
        return new RingIdFile(directory, 3).load();
    }

    private void awaitOnDisk(long sequence) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (onDisk() != sequence && System.nanoTime() < deadlineNanos) {
            Thread.sleep(1);
        }
        assertEquals(sequence, onDisk());
    }

    /** A background thread reserves more sequences than the ring needs, so that the next ring does not wait. */
    @Test
    void fileIsAheadOfTheRingUntilTheNodeHasLeft() throws IOException, InterruptedException {
        RingIdFile file = newFile();
        file.store(5);
        awaitOnDisk(5 + RingIdFile.RESERVED_SEQUENCES);
        file.store(9);
        awaitOnDisk(9 + RingIdFile.RESERVED_SEQUENCES);
        file.close();
        assertEquals(9, onDisk());
    }

    /**
     * A sequence is never used that the disk does not have, not even when its ring is far ahead; the thread that keeps the file
     * ahead once waited with a lower sequence for the loop's write to end, and then took its place.
     */
    @Test
    void ringFarAheadWaitsForTheDisk() throws IOException {
        RingIdFile file = newFile();
        for (long sequence = 4; sequence < 400_000; sequence += 1000) {
            file.store(sequence);
            assertTrue(onDisk() >= sequence);
        }
        file.close();
    }

    /** A full disk has no block for a second file. */
    @Test
    void existingFileIsOverwrittenInPlace() throws IOException {
        RingIdFile file = newFile();
        file.load();
        Path link = Files.createLink(directory.resolve("link"), directory.resolve("ringid_3"));
        Files.createDirectories(directory.resolve(".ringid_3.tmp/obstacle"));
        file.store(5000);
        file.close();
        assertEquals(5000, onDisk());
        assertTrue(Files.isSameFile(link, directory.resolve("ringid_3")));
    }

    @Test
    void failingDiskStopsTheNodeOnlyWhenTheReserveIsUsedUp() throws IOException {
        RingIdFile file = newFile();
        file.store(5);
        Path path = directory.resolve("ringid_3");
        Files.delete(path);
        Path obstacle = Files.createDirectories(path.resolve("obstacle"));
        for (long sequence = 9; sequence <= 5 + RingIdFile.RESERVED_SEQUENCES; sequence += 4) {
            file.store(sequence);
        }
        IOException refused = assertThrows(IOException.class, () -> file.store(9 + RingIdFile.RESERVED_SEQUENCES));
        assertTrue(
                String.valueOf(refused.getMessage()).startsWith("Couldn't write ringid file '" + path),
                refused::toString);
        Files.delete(obstacle);
        Files.delete(path);
        file.store(1000);
        file.close();
        assertEquals(1000, onDisk());
    }

    @Test
    void deletedDirectoryIsCreatedAgain() throws IOException {
        RingIdFile file = newFile();
        file.load();
        Files.delete(directory.resolve("ringid_3"));
        Files.delete(directory);
        file.store(5000);
        file.close();
        assertEquals(5000, onDisk());
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
    }

    @Test
    void stalledDiskDoesNotBlockARingThatIsAheadOfTheFile() throws IOException {
        ExecutorService writer = RingIdFile.newWriter();
        RingIdFile file = new RingIdFile(directory, 3, 60, 1, writer);
        file.load();
        CompletableFuture<Void> recovery = new CompletableFuture<>();
        writer.execute(recovery::join);
        file.store(5000);
        file.store(9000);
        assertEquals(0, onDisk());
        recovery.complete(null);
        file.close();
        assertEquals(9000, onDisk());
    }
}
