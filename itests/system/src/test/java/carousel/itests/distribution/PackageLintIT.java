package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.ProgramRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the packages of {@code satellite} and of {@code full}, which has all files of {@code standard}. */
class PackageLintIT {
    private static final int TIMEOUT_SECONDS = 500;
    private static final String VERSION = "0.3.0+git20261226.111902.872.772d82d2";

    @TempDir
    static Path directory;

    private static Path rpm;

    @BeforeAll
    static void buildRpm() throws Exception {
        rpm = Packages.buildFull(VERSION, directory.resolve("carousel-full-" + VERSION + ".rpm"));
    }

    private static String run(String... command) throws Exception {
        Packages.assumeInstalled("/usr/bin/" + command[0]);
        ProgramRun run = ProgramRun.of(directory, List.of(command), TIMEOUT_SECONDS);
        assertEquals(0, run.status(), run::toString);
        return run.output();
    }

    private static String rpm(String options) throws Exception {
        return run("rpm", "--dbpath", directory.resolve("database").toString(), options, rpm.toString());
    }

    @Test
    void debianPackagePassesLintian() throws Exception {
        Path deb = Packages.buildFull(VERSION, directory.resolve("carousel.deb"));
        run("lintian", "--no-cfg", "--allow-root", "--fail-on", "error,warning", deb.toString());
    }

    @Test
    void rpmPassesRpmlint() throws Exception {
        String exceptions = Packages.PACKAGING.resolve("rpm/rpmlint.toml").toString();
        String report = run("rpmlint", "--strict", "--config", exceptions, rpm.toString());
        assertTrue(report.contains("1 packages and 0 specfiles checked; 0 errors, 0 warnings"), report);
    }

    @Test
    void satellitePackagesPassBothLinters() throws Exception {
        Path satellite = Path.of(System.getProperty("satellite.dir"));
        Path deb = Packages.build(satellite, "satellite", VERSION, directory.resolve("satellite.deb"));
        run("lintian", "--no-cfg", "--allow-root", "--fail-on", "error,warning", deb.toString());
        Path ownRpm = Packages.build(satellite, "satellite", VERSION, directory.resolve("satellite.rpm"));
        String exceptions = Packages.PACKAGING.resolve("rpm/rpmlint.toml").toString();
        String report = run("rpmlint", "--strict", "--config", exceptions, ownRpm.toString());
        assertTrue(report.contains("1 packages and 0 specfiles checked; 0 errors, 0 warnings"), report);
    }

    @Test
    void rpmAcceptsDigestsAndMetadata() throws Exception {
        String digests = rpm("-Kv");
        assertTrue(
                digests.contains("Header SHA256 digest: OK") && digests.contains("Payload SHA256 digest: OK"), digests);
        assertEquals("carousel-" + VERSION + "+full-1.noarch\n", rpm("-qp"));
        assertEquals("/etc/carousel/README\n/etc/carousel/jvm.options\n", rpm("-qpc"));
        assertFalse(rpm("-qpR").contains("glibc"), "the systems have different packages of glibc");
        List<String> files = rpm("-qpl").lines().toList();
        assertTrue(files.containsAll(List.of("/usr/bin/carousel", "/usr/share/carousel")), files::toString);
        assertTrue(files.contains("/usr/share/bash-completion/completions/carousel"), files::toString);
        // rpmlint 2.4.0 cannot check this, because it compares a program's name with the section of the man page.
        files.stream()
                .filter(file -> file.startsWith("/usr/bin/"))
                .map(program -> program.replace("/bin/", "/share/man/man8/") + ".8.gz")
                .forEach(page -> assertTrue(files.contains(page), page));
        assertFalse(files.contains("/usr/bin"), "the system's directories belong to other packages");
    }

    @Test
    void rpmIsReproducibleAndReplacesAnEarlierFile() throws Exception {
        Path again = Files.writeString(directory.resolve("again.rpm"), "an earlier build");
        assertEquals(-1, Files.mismatch(rpm, Packages.buildFull(VERSION, again)));
    }
}
