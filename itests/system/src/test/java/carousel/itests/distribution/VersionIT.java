package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.ProgramRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Versions of packages and archives name their commit, and sort in the order of the commits. */
class VersionIT {
    private static final Path ROOT =
            Path.of(System.getProperty("carousel.program")).getParent();

    @TempDir
    Path directory;

    private String shell(String script) throws Exception {
        ProgramRun run = ProgramRun.of(directory, List.of("sh", "-ec", "cd '" + directory + "'; " + script));
        assertEquals(0, run.status(), run::toString);
        return run.output().strip();
    }

    private String commitAt(String time) throws Exception {
        return shell("git add .; GIT_COMMITTER_DATE=" + time + " git -c user.name=test -c user.email=test@example.org"
                + " -c commit.gpgsign=false commit -q --allow-empty -m test; cnf/build-version");
    }

    @Test
    void laterCommitsSortAfterEarlierOnes() throws Exception {
        Files.createDirectory(directory.resolve("cnf"));
        for (String file : List.of("pom.xml", ".gitattributes", "cnf/build-version")) {
            Files.copy(ROOT.resolve(file), directory.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.writeString(directory.resolve("cnf/archived-commit"), "$Format:%ct %H$\n");
        List<String> versions = new ArrayList<>(List.of("0.1.0~SNAPSHOT+full", shell("cnf/build-version")));
        shell("git init -q");
        versions.add(commitAt("2030-01-01T10:00:00Z"));
        versions.add(commitAt("2030-01-01T10:00:00Z")); // the same second, as after a rebase
        versions.add(commitAt("2029-06-01T10:00:00Z")); // a clock that is behind
        Path changed = Files.writeString(directory.resolve("changed"), "text");
        for (String time : List.of("2030-01-02T10:00:00Z", "2030-01-02T10:00:01Z")) {
            Files.setLastModifiedTime(changed, FileTime.from(Instant.parse(time)));
            versions.add(shell("cnf/build-version"));
        }
        String newest = commitAt("2030-01-03T10:00:00Z");
        versions.add(newest);

        for (int i = 1; i < versions.size(); i++) {
            shell("dpkg --compare-versions '" + versions.get(i - 1) + "' lt '" + versions.get(i) + "'");
        }
        String commit = shell("git rev-parse HEAD").substring(0, 8);
        assertTrue(newest.endsWith("+git20300103.100000.4." + commit), newest);
        String archived = shell("mkdir source; git archive HEAD | tar x -C source; source/cnf/build-version");
        assertTrue(archived.endsWith("+git20300103.100000.0." + commit), archived);
    }

    @Test
    void archiveAndProgramsShowTheVersionOfTheBuild() throws Exception {
        Path archive = Path.of(System.getProperty("minimal.archive")).toRealPath();
        String version = archive.getFileName().toString().replaceAll("^carousel-minimal-|\\.tar\\.gz$", "");
        String commit = version.replaceFirst(".*\\+git\\d+\\.\\d+\\.\\d+\\.([0-9a-f]{8}).*", " (commit $1");
        shell("tar xzf '" + archive + "'");
        for (String program : List.of("carousel", "carousel-node")) {
            String shown = shell("'carousel-minimal-" + version + "/bin/" + program + "' --version");
            assertTrue(shown.startsWith("Carousel " + version + (version.contains("+git") ? commit : "")), shown);
        }
    }
}
