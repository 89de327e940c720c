package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Plants a marker in each kind of secret on a packaged cluster, and searches for it as an unprivileged user. */
@Soak.Packaging
@Timeout(SecretsIT.TIMEOUT_SECONDS + 60)
class SecretsIT {
    static final int TIMEOUT_SECONDS = 600;
    private static final int CANNOT_BOOT = 77;
    private static final Path TESTS =
            Path.of(System.getProperty("carousel.program")).resolveSibling("itests");

    @TempDir
    Path directory;

    @Test
    void newClusterRevealsNoSecret() throws Exception {
        search("new");
    }

    @Test
    void upgradeHidesTheSecretsOfThePreviousRelease() throws Exception {
        search("upgraded", "--upgrade");
    }

    private void search(String name, String... options) throws Exception {
        Packages.assumeInstalled("/usr/bin/python3", "/usr/bin/systemd-nspawn");
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: booting containers needs root");
        Path archive = Packages.buildFull("1.0.0", directory.resolve("carousel.deb"));
        List<String> command = new ArrayList<>(List.of("secrets/run", archive.toString(), "target/secrets/" + name));
        command.addAll(List.of(options));
        ProgramRun run = ProgramRun.of(TESTS, command, TIMEOUT_SECONDS);
        System.out.print(run.output());
        assumeTrue(run.status() != CANNOT_BOOT, () -> "skipped: no container can boot here: " + run.output());
        assertEquals(0, run.status(), run.output() + run.errors());
    }
}
