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

/** Checks the key {@code disk_reservation} on two servers with their own kernels and Linux's iSCSI target. */
@Alone
@Timeout(ReservationIT.TIMEOUT_SECONDS + 60)
class ReservationIT {
    static final int TIMEOUT_SECONDS = 840;
    private static final int CANNOT_BOOT = 77;
    private static final Path TESTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests");

    @TempDir
    Path directory;

    @Test
    @Soak.Reservations
    void diskRejectsFormerOwners() throws Exception {
        run("--only", "pause", "power-loss", "target-restart", "reboot");
    }

    @Test
    @Soak.Reservations
    void pauseDamagesTheDataWithoutTheKey() throws Exception {
        run("--without-key");
    }

    @Test
    @Soak.Multipath
    void serviceSurvivesFaultsOfItsPaths() throws Exception {
        run("--only", "path-loss", "late-path", "new-session", "hung-disk", "cleared", "crash");
    }

    private void run(String... options) throws Exception {
        Packages.assumeInstalled(
                "/usr/bin/systemd-nspawn",
                "/usr/bin/linux.uml",
                "/usr/bin/sg_persist",
                "/sbin/multipathd",
                "/sbin/iscsid",
                "/usr/bin/targetctl");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        Path archive = Packages.buildFull("1.0.0", directory.resolve("carousel.deb"));
        List<String> command = new ArrayList<>(List.of(
                "reservations/run",
                archive.toString(),
                "target/reservations/" + options[options.length - 1].replace("-", "")));
        command.addAll(List.of(options));
        ProgramRun run = ProgramRun.of(TESTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
