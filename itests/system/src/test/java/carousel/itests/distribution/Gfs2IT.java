package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs GFS2 with the kernel's DLM, dlm_controld and power fencing on three hosts with their own kernels. */
@Alone
@Soak.Gfs2
@Timeout(Gfs2IT.TIMEOUT_SECONDS + 60)
class Gfs2IT {
    static final int TIMEOUT_SECONDS = 840;
    private static final int CANNOT_BOOT = 77;
    private static final Path TESTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests");

    @Test
    void fencesOnlyFaultyNodesAndLosesNoData() throws Exception {
        Packages.assumeInstalled(
                "/usr/bin/python3",
                "/usr/bin/systemd-nspawn",
                "/usr/bin/linux.uml",
                "/usr/bin/socat",
                "/bin/busybox",
                "/usr/sbin/corosync",
                "/usr/sbin/dlm_controld",
                "/sbin/mkfs.gfs2");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        List<String> command = List.of("gfs2/run", System.getProperty("full.dir"), "target/gfs2");
        ProgramRun run = ProgramRun.of(TESTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
