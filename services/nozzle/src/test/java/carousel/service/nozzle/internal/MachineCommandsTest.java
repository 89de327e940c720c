package carousel.service.nozzle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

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
    void outputLargerThanThePipeNeitherBlocksNorIsKept() {
        assertEquals("status 3 " + "0".repeat(500), failure("printf %0300000d 0; exit 3"));
    }
}
