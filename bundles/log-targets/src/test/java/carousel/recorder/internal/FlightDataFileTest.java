package carousel.recorder.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlightDataFileTest {
    private static final LocalDateTime TIME = LocalDateTime.of(2026, 11, 27, 12, 0);

    @TempDir
    Path directory;

    @Test
    void keepsTheNewestFilesTheLinkedOneAndRenamedOnes() throws IOException {
        Path linked = FlightDataFile.write(directory, new RecoveredFlightData(1, 0, List.of()), 1, TIME);
        Files.setLastModifiedTime(linked, FileTime.fromMillis(0));
        Path renamed = Files.copy(linked, directory.resolve(linked.getFileName() + ".keep"));
        List<Path> written = new ArrayList<>();
        for (int i = 1; i <= 15; i++) {
            // The names go back in time, as after a change of the time zone.
            Path file = FlightDataFile.write(directory, null, 2, TIME.minusMinutes(i));
            written.add(Files.setLastModifiedTime(file, FileTime.fromMillis(1000L * i)));
        }
        Set<Path> expected = new HashSet<>(written.subList(6, 15));
        expected.addAll(List.of(linked, renamed, directory.resolve("fdata")));
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(expected, files.collect(Collectors.toSet()));
        }
    }
}
