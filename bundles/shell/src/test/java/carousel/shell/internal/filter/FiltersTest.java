package carousel.shell.internal.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.shell.internal.support.TestShell;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FiltersTest {
    private final TestShell shell = new TestShell(List.of());
    private final Path file;

    FiltersTest(@TempDir Path directory) {
        file = directory.resolve("input");
        shell.session.put("tool_directory", directory.toString());
    }

    @AfterEach
    void close() {
        shell.close();
    }

    @Test
    void filtersBehaveLikeTheSystemsTools() throws Exception {
        Random random = new Random(1);
        List<String> words = List.of("ring", "Ring", "string", "link", "a.b", "a-b", "token");
        Files.write(
                file,
                Stream.generate(() -> (random.nextInt(40) - 5) + " " + words.get(random.nextInt(words.size())) + " x:"
                                + random.nextInt(20))
                        .limit(60)
                        .toList());
        for (String command : List.of(
                "grep ring",
                "grep -iw ring",
                "grep -vn ring",
                "grep -c link",
                "grep -F a.b",
                "grep -E 'link|^3'",
                "grep absent",
                "grep -q link",
                "grep -n -A 1 -B 2 token",
                "grep -C1 link",
                "head",
                "head -3",
                "head -n 0",
                "tail",
                "tail -n 100",
                "tail -n +58",
                "tail -n 0",
                "cat",
                "wc -l",
                "wc -w",
                "sort",
                "sort -n",
                "sort -rn",
                "sort -k 2",
                "sort -fu -k 2,2",
                "sort -t: -n -k2")) {
            ProcessBuilder builder = new ProcessBuilder("sh", "-c", "LC_ALL=C " + command.replace("sort", "sort -s"));
            var system = builder.redirectInput(file.toFile()).start();
            String expected = new String(system.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            TestShell.Outcome outcome = new TestShell.Outcome(system.waitFor(), expected, "");
            assertEquals(outcome, shell.run(command + " input"), command);
            assertEquals(outcome, shell.run("cat input | " + command), command);
        }
    }

    @Test
    void readsWindowsTextAndRejectsUtf16() throws Exception {
        Files.writeString(file, "\ufeffa\r\n\u00e4\r\nb");
        shell.prints("grep '^.$' input", "a\n\u00e4\nb\n");
        Files.writeString(file, "a\n", StandardCharsets.UTF_16);
        shell.fails("grep a input", 1, "Cannot read input: It is binary or UTF-16");
    }

    @Test
    void limitsTheMemoryThatInputCanUse() throws Exception {
        Files.writeString(file, "x".repeat(LineInput.MAX_LINE_CHARACTERS + 1));
        shell.fails("grep y input", 1, "Cannot read input: A line has more than");
        Files.writeString(file, "x\n".repeat(LineBuffer.MAX_LINES + 1));
        shell.fails("sort input", 1, "The input is too large");
        shell.prints("tail -1 input", "x\n");
    }

    @Test
    void reportsBadInput() throws Exception {
        shell.fails("tail missing", 1, "Cannot read missing: No such file or directory");
        shell.fails("cat /dev/zero", 1, "Cannot read /dev/zero: Not a regular file");
        shell.fails("grep x", 1, "grep: no input");
        shell.fails("echo a | grep '('", 1, "grep: invalid pattern");
    }
}
