package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.singleton.SingletonRecords;
import carousel.service.sam.internal.singleton.placement.MaintenanceFile;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes;
import carousel.service.sam.internal.singleton.token.TokenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Observes the real syncs of the files that must survive a power loss or a reset by the watchdog. */
class SyncedFilesTest {
    @TempDir
    Path directory;

    @Test
    void syncsTheTokenTheModesAndTheRecordOfAReset() throws IOException {
        Path sam = directory.resolve("sam");
        Path events = directory.resolve("events.jfr");
        Files.createDirectory(sam);
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            new TokenFile(sam).write(1).join();
            new MaintenanceFile(sam).write(MaintenanceModes.NONE).join();
            assertTrue(new SingletonRecords(sam).addReset("db"));
            recording.stop();
            recording.dump(events);
        }

        assertEquals(
                List.of("..fencing-token.tmp", "sam", "..maintenance.tmp", "sam", "..singletons.tmp", "sam"),
                RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> Path.of(event.getString("path")))
                        .filter(path -> path.startsWith(sam))
                        .map(path -> String.valueOf(path.getFileName()))
                        .toList());
    }

    @Test
    void resetThatCannotBeRecordedIsNotAllowed() throws IOException {
        assertFalse(new SingletonRecords(Files.createFile(directory.resolve("file"))).addReset("db"));
    }
}
