package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs {@code itests/native/maglev-uplinks} in User Mode Linux, whose kernel has VLANs and bonding. */
@Soak.Balancer
class MaglevUplinksIT {
    private static final int TIMEOUT_SECONDS = 900;

    @Test
    void forwardsOverVlansAndBonds() throws Exception {
        String programs = System.getProperty("native.dir");
        ProgramRun check = ProgramRun.of(Path.of("."), List.of(programs + "/sctp-kernel", "--check"));
        assumeTrue(check.status() == 0, () -> "skipped: " + check.errors());
        ProgramRun run = ProgramRun.of(
                Path.of("."),
                List.of(
                        programs + "/sctp-kernel",
                        "--timeout",
                        Integer.toString(TIMEOUT_SECONDS),
                        programs + "/maglev-uplinks",
                        System.getProperty("full.dir")),
                TIMEOUT_SECONDS + 20);
        assertEquals(0, run.status(), run.output() + run.errors());
        assertTrue(run.output().contains("failures: 0"), run.output());
    }
}
