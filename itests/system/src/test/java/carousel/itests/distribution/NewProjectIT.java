package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Essential;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the generators of an installation. The tutorial "own-transport" builds and runs their projects. */
@Essential
class NewProjectIT {
    private static final Path INSTALLED = Path.of(System.getProperty("minimal.dir"), "bin/carousel");
    private static final Path IN_CLONE = Path.of(System.getProperty("carousel.program"));
    private static final String URL = "https://releases.example/carousel";

    @TempDir
    Path directory;

    private ProgramRun run(Path program, String... arguments) throws IOException, InterruptedException {
        return ProgramRun.of(
                directory,
                Stream.concat(Stream.of(program.toString()), Stream.of(arguments))
                        .toList());
    }

    private void succeeds(Path program, String... arguments) throws IOException, InterruptedException {
        ProgramRun run = run(program, arguments);
        assertEquals(0, run.status(), run::toString);
    }

    private void isRejected(String reason, String... arguments) throws IOException, InterruptedException {
        ProgramRun run = run(INSTALLED, arguments);
        assertTrue(run.status() == 2 && run.errors().contains(reason), run::toString);
        assertFalse(Files.exists(directory.resolve("x")));
    }

    @Test
    void installationAndCloneWriteTheSameProjects() throws Exception {
        for (Path program : List.of(INSTALLED, IN_CLONE)) {
            String parent = program.equals(INSTALLED) ? "installed/" : "clone/";
            // Whitespace, the letter case of the scheme and a final slash make no difference.
            String url = program.equals(INSTALLED) ? URL : " " + URL.replace("https", "HTTPS") + "/\r";
            succeeds(program, "new-provider", "crypto", "own", parent + "maven", "--release", url);
            succeeds(program, "new-provider", "service", "own", parent + "bnd", "--bnd", "--release", url);
            succeeds(program, "new-distribution", "own", parent + "distribution", "--release", url);
        }
        succeeds(Path.of("diff"), "-r", "installed", "clone");
        ProgramRun placeholders = run(Path.of("grep"), "-r", "-E", "@[A-Za-z_]+@", "installed");
        assertEquals(new ProgramRun(1, "", ""), placeholders);
    }

    @Test
    void providerWithoutAReleaseGetsTheInstalledApi() throws Exception {
        succeeds(INSTALLED, "new-provider", "transport", "quick");

        try (Stream<Path> files = Files.walk(directory.resolve("quick/lib"))) {
            Path jar = files.filter(file -> file.toString().endsWith(".jar"))
                    .findFirst()
                    .orElseThrow();
            assertEquals(-1, Files.mismatch(jar, Path.of(System.getProperty("api.jar"))));
        }
    }

    @Test
    void rejectsInvalidArgumentsWithoutWriting() throws Exception {
        isRejected("needs --release", "new-distribution", "x");
        isRejected("needs --release", "new-provider", "service", "x", "--bnd");
        isRejected("no user, password, query", "new-distribution", "x", "--release", URL + "?a=<b>&c");
        isRejected("neither a URL nor a release directory", "new-distribution", "x", "--release", "missing");
        isRejected("GROUP:ARTIFACT:VERSION", "new-distribution", "x", "--release", URL, "--bundle", "a:<b>:1");

        succeeds(INSTALLED, "new-provider", "service", "own", "--release", URL);
        isRejected("change carousel.version", "new-provider", "api", "own");
    }
}
