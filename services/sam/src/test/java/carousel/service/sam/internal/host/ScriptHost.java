package carousel.service.sam.internal.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs the supervisor's real shell scripts on a fake host. Its {@code /proc} and {@code /sys} are ordinary directories,
 * and {@code fake-host.sh} replaces the programs that would wait, send a signal or change the host.
 */
final class ScriptHost {
    /** A deliberate bug: it replaces a text that occurs once in a script. */
    record Bug(String script, String correct, String wrong) {}

    interface Check {
        void run(ScriptHost host) throws Exception;
    }

    private final Path root;
    private String output = "";

    ScriptHost(Path directory, @Nullable Bug bug) throws IOException {
        root = Files.createTempDirectory(directory, "host");
        for (String script : List.of(
                "unit",
                "parts",
                "evidence",
                "signals",
                "mounts",
                "guard",
                "disk",
                "start",
                "scsi",
                "reservation",
                "fake-host")) {
            String text;
            try (InputStream in = ScriptHost.class.getResourceAsStream("/" + script + ".sh")) {
                text = new String(in.readAllBytes(), UTF_8);
            }
            if (bug != null && bug.script().equals(script)) {
                assertEquals(2, text.split(Pattern.quote(bug.correct()), -1).length, bug + " must match once");
                text = text.replace(bug.correct(), bug.wrong());
            }
            text = text.replace("systemd-run ", "systemd_run "); // the name of a function cannot have a hyphen
            // Only root can create a block device, so a regular file stands for one.
            write(
                    "." + script + ".sh",
                    text.replaceAll("/(etc|proc|run|sys)/", "$1/").replace("[ ! -b ", "[ ! -f "));
        }
        write("proc/uptime", "10.08 0.00\n");
        write("proc/1/mountinfo", "");
        write("calls", "");
    }

    /** Requires that a check passes with the real scripts, and fails with each of the bugs. */
    static void verify(Path directory, Check check, Bug... bugs) throws Exception {
        check.run(new ScriptHost(directory, null));
        for (Bug bug : bugs) {
            ScriptHost host = new ScriptHost(directory, bug);
            assertThrows(AssertionError.class, () -> check.run(host), "The check misses " + bug);
            assertFalse(host.read("errors").contains("yntax error"), bug + " breaks the syntax");
        }
    }

    Path path(String name) {
        return root.resolve(name);
    }

    void write(String name, String content) throws IOException {
        Files.createDirectories(path(name).resolveSibling(""));
        Files.writeString(path(name), content);
    }

    String read(String name) throws IOException {
        return Files.exists(path(name)) ? Files.readString(path(name)) : "";
    }

    /** Adds shell code that runs before each script, such as a function that replaces a program. */
    void define(String code) throws IOException {
        write(".fake-host.sh", read(".fake-host.sh") + code + "\n");
    }

    /**
     * Runs a script with arguments, such as {@code unit release ./db 0}, and returns its exit status. Also waits for the
     * script's background jobs, unless they have closed their standard output.
     */
    int run(String commandLine, String... input) throws IOException, InterruptedException {
        ProcessBuilder builder = command(commandLine);
        // The JDK closes the pipe when the process exits, but a command substitution reads until all writers have gone.
        builder.command()
                .addAll(0, List.of("sh", "-c", "out=$(\"$@\"); status=$?; printf %s \"$out\"; exit $status", "sh"));
        Process process = builder.redirectInput(
                        Files.write(path("input"), List.of(input)).toFile())
                .start();
        output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        return process.waitFor();
    }

    ProcessBuilder command(String commandLine) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", ". ./.fake-host.sh; . \"$0\""));
        command.addAll(List.of(commandLine.replaceFirst("\\w+", "./.$0.sh").split(" ", -1)));
        return new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectError(path("errors").toFile());
    }

    String output() {
        return output;
    }

    boolean hasCalled(String call) throws IOException {
        return read("calls").lines().anyMatch(call::equals);
    }
}
