package carousel.service.maglev.internal.keepalived;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the files that the import reads with those that keepalived reads. Each file has a keyword of its own. */
@EnabledOnOs(OS.LINUX)
class IncludeTest {
    private static final Path KEEPALIVED = Path.of("/usr/sbin/keepalived");
    private static final String FAILS = "FAILS";

    /** The exit status of keepalived for an include that violates its variant. */
    private static final int INCLUDE_ERROR = 6;

    private static final String CASES = """
            include d/*.conf             | 1 upper bracket a b
            include */a.conf             | blank dash a e
            include **/a.conf            | blank dash a e
            include .*/a.conf            | dotdir
            include d/.*.conf            | hidden
            include d/?h.conf            |
            include d/[.]h.conf          |
            include {e,d}/a.conf         | e a
            include d/{b,a,{1,B},z}.conf | b a 1 upper
            include d/{a}.conf           | a
            include d/{a.conf            |
            include d/[^a].conf          | 1 upper b
            include d/[!a].conf          |
            include d/[[:upper:]1].conf  | 1 upper
            include d/[a-b].conf         | a b
            include d/[b-a].conf         |
            include d/[]a].conf          | a
            include d/[x.conf            | bracket
            include d/\\[x*              | bracket
            include d/\\*.conf           |
            include d//a.conf            | a
            include d/a.conf/            | a
            include d/*.conf/            |
            include "d/a.conf"           |
            include a b/a.conf           | blank
            include d/a.conf e/a.conf    |
            include d/a.conf # comment   | a
            include d/a.conf!comment     | a
            include ${_PWD}/d/a.conf     | a
            include e/nested             | b e
            include link/../e/a.conf     |
            include absent.conf          |
            include absent/*.conf        |
            include d/executable.conf    |
            include d                    |
            includer absent.conf         |
            includer d/executable.conf   | FAILS
            includer d/dangling.conf     | FAILS
            includem d                   | FAILS
            includem absent.conf         | FAILS
            includem absent*             |
            includem d/{a,z}.conf        | a
            includew absent*             | FAILS
            includew d/{a,z*}.conf       | a
            includeb absent.conf         |
            includeb d/{a,z}.conf        | FAILS
            includeb d/{a,z*}.conf       | a
            includea d/{a,z}.conf        | FAILS
            includea d/a.conf            | a
            """;

    @TempDir
    Path directory;

    static Stream<Arguments> cases() {
        return CASES.lines()
                .map(line -> line.split("\\|", -1))
                .map(columns -> Arguments.of(columns[0].strip(), columns[1].strip()));
    }

    @BeforeEach
    void writeFiles() throws IOException {
        for (String name : List.of("a", "b", "1", "executable")) {
            write("d/" + name + ".conf", "file_" + name);
        }
        Map<String, String> others = Map.of(
                "d/B.conf", "upper",
                "d/.h.conf", "hidden",
                "d/[x.conf", "bracket",
                "d/sub.conf/deep", "deep",
                "d-x/a.conf", "dash",
                "e/a.conf", "e",
                "a b/a.conf", "blank",
                ".h/a.conf", "dotdir");
        for (Map.Entry<String, String> file : others.entrySet()) {
            write(file.getKey(), "file_" + file.getValue());
        }
        write("e/nested", "include ../d/b.conf\ninclude a.conf");
        Files.setPosixFilePermissions(
                root().resolve("d/executable.conf"), PosixFilePermissions.fromString("rw-r--r-x"));
        Files.createSymbolicLink(root().resolve("d/dangling.conf"), Path.of("nowhere"));
        Files.createSymbolicLink(root().resolve("link"), Path.of("d/sub.conf"));
    }

    private Path root() {
        return directory.resolve("etc");
    }

    private Path write(String name, String content) throws IOException {
        Path file = root().resolve(name);
        Files.createDirectories(file.resolveSibling("."));
        return Files.writeString(file, content + "\n");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void readsTheExpectedFiles(String line, String expected) throws IOException {
        Path file = write("main", line);
        if (expected.equals(FAILS)) {
            assertThrows(IOException.class, () -> KeepalivedReader.read(file, _ -> {}));
            return;
        }
        assertEquals(
                expected,
                KeepalivedReader.read(file, _ -> {}).takeEntries().stream()
                        .map(statement -> statement.keyword().replace("file_", ""))
                        .collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void keepalivedReadsTheExpectedFiles(String line, String expected) throws Exception {
        assumeTrue(Files.isExecutable(KEEPALIVED), "skipped: keepalived is missing");
        Process check = new ProcessBuilder(KEEPALIVED.toString(), "--config-test", "--use-file=" + write("main", line))
                .redirectErrorStream(true)
                .start();
        String output = new String(check.getInputStream().readAllBytes(), UTF_8);
        // keepalived reads the configuration once for each of its processes.
        String files = Pattern.compile("Unknown keyword 'file_(\\w+)'")
                .matcher(output)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .collect(Collectors.joining(" "));
        assertEquals(expected, check.waitFor() == INCLUDE_ERROR ? FAILS : files, output);
    }

    @Test
    void rejectsAPatternWithTooManyAlternatives() throws IOException {
        Path file = write("main", "include " + "{a,b}".repeat(100));

        IOException error = assertThrows(IOException.class, () -> KeepalivedReader.read(file, _ -> {}));

        assertTrue(error.toString().contains("it expands to more than"), error::toString);
    }
}
