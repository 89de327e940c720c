package carousel.common.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFilesTest {
    private static final byte[] NEW = "new".getBytes(UTF_8);

    @TempDir
    Path directory;

    @Test
    void onlyDurableWritesSyncTheFileAndThenItsDirectory() throws IOException {
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            AtomicFiles.writeVolatile(directory.resolve("pid"), NEW);
            AtomicFiles.writeDurable(directory.resolve("state"), NEW);
            recording.stop();
            recording.dump(events);
        }
        assertEquals(
                List.of(directory.resolve(".state.tmp"), directory),
                RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> Path.of(event.getString("path")))
                        .toList());
        assertEquals("new", Files.readString(directory.resolve("pid")));
        assertEquals("new", Files.readString(directory.resolve("state")));
    }

    @Test
    void createsAPrivateFileOnlyWhenItIsComplete() throws IOException {
        Path file = directory.resolve("backup");
        assertThrows(
                IOException.class,
                () -> AtomicFiles.createPrivate(file, out -> {
                    out.write(new byte[100_000]);
                    throw new IOException("No space left on device");
                }));
        assertEquals(0, directory.toFile().list().length);
        AtomicFiles.createPrivate(file, out -> {
            out.write(NEW);
            assertFalse(Files.exists(file));
        });
        assertEquals("new", Files.readString(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(List.of("backup"), List.of(directory.toFile().list()));
    }

    @Test
    void creationNeverReplacesAFileEvenIfItAppearsMeanwhile() throws IOException {
        Path file = directory.resolve("backup");
        assertThrows(
                FileAlreadyExistsException.class,
                () -> AtomicFiles.createPrivate(
                        file, out -> AtomicFiles.createPrivate(file, first -> first.write(NEW))));
        assertThrows(FileAlreadyExistsException.class, () -> AtomicFiles.createPrivate(file, out -> out.write(1)));
        assertEquals("new", Files.readString(file));
        assertEquals(List.of("backup"), List.of(directory.toFile().list()));
    }

    @Test
    void failureKeepsTheOldContentAndLeavesNoTemporaryFile() throws IOException {
        Path file = Files.writeString(directory.resolve("key"), "old");
        assertThrows(
                IOException.class,
                () -> AtomicFiles.writePrivate(file, NEW, temporary -> {
                    throw new IOException("Operation not permitted");
                }));
        assertEquals("old", Files.readString(file));
        assertFalse(Files.exists(directory.resolve(".key.tmp")));
    }

    @Test
    void privateContentDoesNotReachALeftoverFile() throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "public");
        Files.createSymbolicLink(directory.resolve(".key.tmp"), other);
        Path file = directory.resolve("key");
        AtomicFiles.writePrivate(file, NEW);
        assertEquals("public", Files.readString(other));
        assertEquals("new", Files.readString(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }
}
