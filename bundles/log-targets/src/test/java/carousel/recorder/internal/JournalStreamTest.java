package carousel.recorder.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.LogPriority;
import carousel.api.config.LogSettings;
import carousel.api.config.LogSettings.Debug;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.LoggingConfiguration.Timestamp;
import carousel.logging.LogRouting.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under systemd, both standard error and syslog go to the journal. */
class JournalStreamTest {
    @TempDir
    private Path directory;

    @Test
    void identifiesTheStreamByDeviceAndInode() throws Exception {
        Path stream = Files.writeString(directory.resolve("stream"), "");
        Path other = Files.writeString(directory.resolve("other"), "");
        String name = Files.getAttribute(stream, "unix:dev") + ":" + Files.getAttribute(stream, "unix:ino");
        assertTrue(JournalStream.isAt(name, stream));
        assertFalse(JournalStream.isAt(name, other), "standard error was redirected");
        assertFalse(JournalStream.isAt(name, directory.resolve("absent")));
        assertFalse(JournalStream.isAt(null, stream), "no service");
    }

    @Test
    void writesALineOnceIfStandardErrorIsTheJournal() throws Exception {
        assertEquals(List.of("standard error", "syslog (/dev/log)"), targets(true, true, false));
        assertEquals(List.of("syslog (/dev/log)"), targets(true, true, true));
        assertEquals(List.of("standard error"), targets(true, false, true), "the only one that is asked for");
    }

    private static List<String> targets(boolean standardError, boolean syslog, boolean syslogHasStandardError)
            throws IOException {
        LogSettings settings =
                new LogSettings(standardError, syslog, false, null, LogPriority.INFO, 3, LogPriority.INFO, Debug.OFF);
        LoggingConfiguration logging =
                new LoggingConfiguration(Timestamp.ON, false, false, false, settings, new TreeMap<>());
        try (TargetPlan plan = new TargetPlan(
                logging,
                "",
                syslogHasStandardError,
                format -> facility -> new SyslogSink("/dev/log", () -> null, facility, format))) {
            return plan.routing().others().stream()
                    .map(Route::sink)
                    .map(sink -> sink.name())
                    .toList();
        }
    }
}
