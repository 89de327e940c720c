package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.SctpKernel;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Links over SCTP, under a kernel that has it. */
@Alone
class SctpIT {
    private static void assertTestsPass(String tests, int count) throws Exception {
        ProgramRun check =
                ProgramRun.of(Path.of("."), List.of(System.getProperty("native.dir") + "/sctp-kernel", "--check"));
        assumeTrue(check.status() == 0, () -> "skipped: " + check.output() + check.errors());
        ProgramRun run = SctpKernel.run(tests);
        assertEquals(0, run.status(), run.output() + run.errors());
        String last = run.output().strip().lines().reduce("", (before, line) -> line);
        assertEquals("passed: " + count, last, run.output() + run.errors());
    }

    @Test
    void exchangesPackets() throws Exception {
        assertTestsPass("class:" + SctpLinks.class.getName(), 11);
    }

    /** Each scenario boots its own kernel, because together they would exceed the time limit of one. */
    private static void assertScenarioPasses(String scenario) throws Exception {
        assertTestsPass("method:" + SctpRing.class.getName() + "#" + scenario + "()", 1);
    }

    @Test
    void formsARingWithADaemon() throws Exception {
        assertScenarioPasses("sealedTrafficAndACut");
    }

    @Test
    @Soak.Transports
    void bundleIsReplacedUnderLoad() throws Exception {
        assertScenarioPasses("theBundleIsReplacedUnderLoad");
    }

    @Test
    @Soak.Transports
    void formsARingWithADaemonOverIpv6() throws Exception {
        assertScenarioPasses("clearTrafficOverIpv6");
    }
}
