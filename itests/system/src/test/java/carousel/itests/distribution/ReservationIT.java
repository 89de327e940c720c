package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the supported kinds of shared storage on two servers with their own kernels and Linux's iSCSI target. */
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
        run("--only", "late-path", "new-session", "standby-path", "hung-disk", "cleared", "crash", "damage");
    }

    @Test
    @Soak.Multipath
    void formerOwnerDoesNotRegisterAReturningPath() throws Exception {
        run("--only", "foreign-key", "late-session", "paused-path");
    }

    @Test
    @Soak.Storage
    void multipathOfDebian13BehavesAlike() throws Exception {
        assumeTrue(
                Files.exists(Path.of("/var/cache/carousel-storage/made-by")),
                "skipped: Debian 13 is missing (\"itests/cts/make-root storage\" installs it)");
        run("--debian-13", "--only", "late-path", "paused-path", "new-session");
    }

    @Test
    @Soak.Storage
    void reservedXfsOnOnePathSurvivesOrdinaryWork() throws Exception {
        run(
                "--file-system=xfs",
                "--paths=1",
                "--only",
                "shutdown",
                "freeze",
                "backup-loop",
                "loop-device",
                "reexec",
                "power-loss",
                "leftover");
    }

    @Test
    @Soak.Storage
    void logicalVolumeIsNeverMountedOutOfDate() throws Exception {
        run("--lvm", "--file-system=xfs", "--only", "pvmove", "idle-disk-loss", "cache", "power-loss", "grow");
    }

    /** Each fault changes the owner, so each release takes the disk from the other one in both ways. */
    @Test
    @Soak.Storage
    void thisReleaseAndThePreviousOneTakeEachOthersReservation() throws Exception {
        run("--only", "power-loss", "power-loss", "move", "move", "--mixed");
    }

    private void run(String... options) throws Exception {
        Packages.assumeInstalled(
                "/usr/bin/systemd-nspawn",
                "/usr/bin/linux.uml",
                "/usr/bin/sg_persist",
                "/sbin/multipathd",
                "/sbin/iscsid",
                "/sbin/lvm",
                "/sbin/mkfs.xfs",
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
