package carousel.itests.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Essential;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the standalone {@code carousel-keygen} with corosync-keygen. */
@Essential
class KeygenIT {
    private static final Path REAL = Path.of("/usr/sbin/corosync-keygen");
    private static final Path PROGRAM = Path.of(System.getProperty("standard.dir"), "bin/carousel-keygen");

    @TempDir
    Path directory;

    /** Lists the files that a run created, with their modes and sizes. */
    private static List<String> files(Path directory) throws IOException {
        List<String> files = new ArrayList<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.sorted().toList()) {
                files.add(file.getFileName() + " " + Files.size(file) + " "
                        + PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            }
        }
        return files;
    }

    private static void prepare(Path directory) throws IOException {
        Files.createDirectory(directory);
        Files.write(directory.resolve("older"), new byte[5000]);
        Files.write(directory.resolve("random"), new byte[4096]);
    }

    private static ProgramRun run(Path directory, Path program, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(arguments);
        ProgramRun run = ProgramRun.of(directory, command);
        return new ProgramRun(
                run.status(), run.output(), run.errors().replaceFirst("(/usr/sbin/)?corosync-keygen: ", "keygen: "));
    }

    @Test
    void outputStatusAndFilesMatchCorosyncKeygen() throws Exception {
        assumeTrue(Files.isExecutable(REAL), "skipped: corosync-keygen is not installed (.ci/run installs it)");
        Path real = directory.resolve("real");
        Path carousel = directory.resolve("carousel");
        prepare(real);
        prepare(carousel);
        List<List<String>> calls = List.of(
                List.of("-k", "key"),
                List.of("-s", "128", "-k", "older", "ignored"),
                List.of("--size=4096", "--key-file", "large", "--random-file=random", "--less-secure"),
                List.of("--s", "200", "--key", "cut", "-l"),
                List.of("-k", "small", "-s", "127"),
                List.of("-k", "none/key"),
                List.of("-k", ""),
                List.of("-k", "older/key"),
                List.of("-k", "key2", "-r", "none"),
                List.of("-x"),
                List.of("--bogus"),
                List.of("--help=1"));
        for (List<String> call : calls) {
            assertEquals(run(real, REAL, call), run(carousel, PROGRAM, call), call::toString);
            assertEquals(files(real), files(carousel), call::toString);
        }
        assertEquals(0, run(carousel, PROGRAM, List.of("-h")).status());
    }
}
