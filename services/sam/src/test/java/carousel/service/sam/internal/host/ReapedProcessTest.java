package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReapedProcessTest {
    /** The shell stands for a subreaper that has reported the exit of the main process, and has not exited yet. */
    @ParameterizedTest
    @CsvSource({"0, false, 0", "2, false, 2", "+2, true, 2"})
    void waitsForLeftoversOnlyAfterAnUnannouncedExit(String report, boolean isStopping, int leftovers)
            throws IOException {
        Process reaper = new ProcessBuilder("sh", "-c", "printf '%s\\n' $$ \"$0\" >&2; read -r line", report).start();
        try {
            ReapedProcess process = ReapedProcess.await(reaper);

            assertTrue(process.hasMainExited());
            assertEquals(isStopping, process.isStoppingLeftovers());
            assertEquals(leftovers, process.leftovers());
        } finally {
            reaper.destroy();
        }
    }
}
