package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActionHistoryTest {
    private final Path file;
    private Timeline timeline = new Timeline(InstantSource.system());

    ActionHistoryTest(@TempDir Path directory) {
        file = directory.resolve("actions.json");
    }

    private ActionHistory restart() {
        timeline = new Timeline(InstantSource.system());
        return new ActionHistory(timeline, file, Runnable::run);
    }

    @Test
    void restoresTheNewestActionsFromAPrivateFile() throws IOException {
        ActionHistory history = restart();
        for (int i = 0; i <= ActionHistory.MAX_ACTIONS; i++) {
            history.add(false, "Action " + i + ", by ann").join();
        }
        List<Timeline.Event> before = timeline.events();
        restart();
        assertEquals(before.subList(1, before.size()), timeline.events());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void replacesADamagedFile() throws IOException {
        Files.writeString(file, "{\"actions\": [{}");
        restart().add(true, "Stop").join();
        restart();
        assertEquals(
                List.of("Stop"),
                timeline.events().stream().map(Timeline.Event::text).toList());
    }
}
