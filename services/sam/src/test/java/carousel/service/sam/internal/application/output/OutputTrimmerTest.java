package carousel.service.sam.internal.application.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputTrimmerTest {
    @Test
    void checksAGrowingFileAtEachPollAndAQuietOneAtEveryFifth(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("output.log"));
        List<Integer> checks = new ArrayList<>();
        int[] poll = {0};
        OutputTrimmer trimmer = new OutputTrimmer(
                task -> {
                    checks.add(poll[0]);
                    task.run();
                },
                name -> new OutputFile(file),
                (_, _) -> {});
        for (poll[0] = 1; poll[0] <= 14; poll[0]++) {
            if (poll[0] >= 9) {
                Files.writeString(file, "a line", StandardOpenOption.APPEND);
            }
            trimmer.poll("app");
        }
        assertEquals(List.of(1, 2, 7, 12, 13, 14), checks);
    }
}
