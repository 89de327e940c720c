package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the resets of docs/features/watchdog.md on a server with its own kernel, systemd and softdog. */
@Alone
@Timeout(SoftdogIT.TIMEOUT_SECONDS + 60)
class SoftdogIT {
    static final int TIMEOUT_SECONDS = 840;
    private static final int CANNOT_BOOT = 77;
    private static final Path TESTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests");

    @TempDir
    Path directory;

    @Test
    @Soak.Watchdog
    void resetsOnlyWhenTheManualSaysSo() throws Exception {
        run("taken", "hung", "busy", "cancel");
    }

    @Test
    @Soak.WatchdogAccidents
    void noAccidentPostponesAReset() throws Exception {
        run("emulation", "lease", "crash", "upgrade", "bundles");
    }

    private void run(String... cases) throws Exception {
        Packages.assumeInstalled(
                "/usr/bin/python3",
                "/usr/bin/systemd-nspawn",
                "/usr/bin/linux.uml",
                "/usr/bin/socat",
                "/bin/busybox",
                "/sbin/dmsetup");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        Path archive = Packages.buildFull("1.0.0", directory.resolve("carousel.deb"));
        List<String> command =
                new ArrayList<>(List.of("softdog/run", archive.toString(), "target/softdog/" + cases[0], "--only"));
        command.addAll(List.of(cases));
        ProgramRun run = ProgramRun.of(TESTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
