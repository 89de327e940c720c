package carousel.itests.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.SctpKernel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Repeats the transports of {@link ProviderLifecycleIT} on a kernel that has SCTP. */
@Alone
class SctpLifecycleIT {
    @Test
    void transportsArriveAreUpdatedAndLeave() throws Exception {
        ProgramRun check =
                ProgramRun.of(Path.of("."), List.of(System.getProperty("native.dir") + "/sctp-kernel", "--check"));
        assumeTrue(check.status() == 0, () -> "skipped: " + check.output() + check.errors());
        ProgramRun run =
                SctpKernel.run("method:" + ProviderLifecycleIT.class.getName() + "#transportsThroughTheShell()");
        assertEquals(0, run.status(), run.output() + run.errors());
        assertTrue(run.output().contains("Messages flow with sctp"), run.output());
    }
}
