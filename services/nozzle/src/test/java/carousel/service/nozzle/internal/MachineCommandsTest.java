package carousel.service.nozzle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class MachineCommandsTest {
    private static String failure(String script) {
        return String.valueOf(assertThrows(
                        IOException.class, () -> new MachineCommands().run(List.of("sh", "-c", script)))
                .getMessage());
    }

    @Test
    void reportsStatusAndOutputOfAFailure() {
        assertEquals("status 2 one two", failure("echo one; echo two >&2; exit 2"));
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void backgroundProcessCanWriteAfterTheScriptHasExited(@TempDir Path directory) throws IOException {
        String script = "cd $0; mkfifo go result; (cat go; /bin/echo late; echo $? > result) &";
        new MachineCommands().run(List.of("sh", "-c", script, directory.toString()));
        Files.writeString(directory.resolve("go"), "");
        assertEquals("0\n", Files.readString(directory.resolve("result")));
    }

    @Test
    void longOutputIsTruncated() {
        assertEquals("status 3 " + "0".repeat(500), failure("printf %0300000d 0; exit 3"));
    }
}
