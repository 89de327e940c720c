package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs {@code itests/native/sam-cgroups} in User Mode Linux, which has cgroup v2 and its own memory to exhaust. */
@Soak.Singletons
class ApplicationCgroupsIT {
    private static final int TIMEOUT_SECONDS = 900;

    @Test
    void applicationsAreConfinedByTheShippedUnit() throws Exception {
        String programs = System.getProperty("native.dir");
        ProgramRun check = ProgramRun.of(Path.of("."), List.of(programs + "/sctp-kernel", "--check"));
        assumeTrue(check.status() == 0, () -> "skipped: " + check.errors());
        ProgramRun run = ProgramRun.of(
                Path.of("."),
                List.of(
                        programs + "/sctp-kernel",
                        "--timeout",
                        Integer.toString(TIMEOUT_SECONDS),
                        programs + "/sam-cgroups",
                        System.getProperty("standard.dir")),
                TIMEOUT_SECONDS + 20);
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
