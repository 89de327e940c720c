package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a power loss cannot leave a ring id marked as migrated without its value. */
class MigrationSyncTest {
    @TempDir
    Path directory;

    @Test
    void valueIsSyncedBeforeTheRecordOfItsMigration() throws Exception {
        Path old = Files.createDirectory(directory.resolve("old"));
        Files.writeString(old.resolve("ringid_1"), "12345678");
        Path records = directory.resolve("migrated-from-0.1.0");
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            StateMigration.migrate(old, directory);
            recording.stop();
            recording.dump(events);
        }

        assertEquals(
                List.of(directory.resolve(".ringid_1.tmp"), directory, records.resolve(".ringid_1.tmp"), records),
                RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> Path.of(event.getString("path")))
                        .toList());
    }
}
