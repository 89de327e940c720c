package carousel.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SinkOutletTest {
    @Test
    void namesTheReasonWhenTheDirectoryOfTheLogIsGone(@TempDir Path parent) throws IOException {
        Path directory = Files.createDirectory(parent.resolve("logs"));
        Path file = directory.resolve("log");
        List<String> reports = new ArrayList<>();
        try (FileSink sink = FileSink.append(file, LineFormat.DEFAULT)) {
            Files.delete(file);
            Files.delete(directory);
            assertThrows(IOException.class, sink::reopen);
            SinkOutlet outlet = new SinkOutlet(sink, (failed, priority, text) -> reports.add(text));
            outlet.write(new LogLine(0, LogPriority.INFO, "MAIN", "lost", null, null));
            outlet.flush();
        }
        assertEquals(
                List.of("The log cannot write to " + file
                        + ": No such file or directory. Its lines are lost until writing succeeds again."),
                reports);
    }
}
