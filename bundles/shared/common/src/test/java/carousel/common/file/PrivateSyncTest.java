package carousel.common.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that private files and deletions survive a power loss. */
class PrivateSyncTest {
    @TempDir
    Path directory;

    @Test
    void creationReplacementAndDeletionAreSynced() throws Exception {
        Path file = directory.resolve("key");
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            AtomicFiles.createPrivate(file, out -> out.write(1));
            AtomicFiles.writePrivate(file, new byte[1]);
            AtomicFiles.deleteDurable(file);
            recording.stop();
            recording.dump(events);
        }

        assertEquals(
                List.of("file", "directory", "file", "directory", "directory"),
                RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> Path.of(event.getString("path")))
                        .map(path -> path.equals(directory) ? "directory" : "file")
                        .toList());
    }
}
