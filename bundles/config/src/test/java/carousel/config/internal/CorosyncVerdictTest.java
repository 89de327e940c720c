package carousel.config.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.config.ConfigurationException;
import carousel.config.internal.Verdicts.Verdict;
import carousel.config.internal.host.FakeHost;
import carousel.config.internal.host.LocalHostSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The reader accepts and rejects the same files as Corosync, with the same messages. */
class CorosyncVerdictTest {
    /** Set {@code -Dcorosync.program=...} to test another release. */
    private static final Path COROSYNC = Path.of(System.getProperty("corosync.program", "/usr/sbin/corosync"));

    private static final Pattern VERSION = Pattern.compile("version '([0-9.]+)'");

    @TempDir
    Path directory;

    static List<Verdict> all() {
        return Verdicts.all();
    }

    @ParameterizedTest
    @MethodSource("all")
    void readerGivesExpectedResult(Verdict verdict) throws IOException {
        Path file = write(verdict, "here");
        assertEquals(expected(verdict, file), ourVerdict(file, verdict.exitStatus()));
    }

    /** Checks the expected results themselves against an installed Corosync. */
    @Test
    @Tag("long")
    void installedCorosyncGivesExpectedResult() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(COROSYNC), "corosync is not installed");
        Matcher version = VERSION.matcher(run("-v").text());
        assumeTrue(
                version.find() && Set.of("3.1.7", "3.1.10").contains(version.group(1)),
                "the installed corosync is neither 3.1.7 nor 3.1.10");
        List<Verdict> verdicts = new ArrayList<>(Verdicts.all());
        for (Verdict later : ReleaseVerdicts.all()) {
            verdicts.add(version.group(1).equals("3.1.10") ? later : new Verdict(later.name(), later.text(), "", 0));
        }
        String hostName = new LocalHostSystem().hostName();
        Verdict plain = Verdicts.all().get(0);
        assumeTrue(
                corosyncVerdict(write(plain, hostName)).exitStatus() == 0,
                "corosync refuses a good file here (state directory, rights)");
        List<String> differences = new ArrayList<>();
        for (Verdict verdict : verdicts) {
            Path file = write(verdict, hostName);
            Outcome output = corosyncVerdict(file);
            if (!output.equals(new Outcome(expected(verdict, file), verdict.exitStatus()))) {
                differences.add(verdict.name() + ": corosync says " + output + ", the table '" + expected(verdict, file)
                        + "' and " + verdict.exitStatus());
            }
        }
        assertEquals(List.of(), differences);
    }

    private Path write(Verdict verdict, String hostName) throws IOException {
        Path file = directory.resolve("corosync.conf");
        return Files.writeString(file, verdict.text().replace(Verdicts.HOST, hostName));
    }

    private static String expected(Verdict verdict, Path file) {
        return verdict.expected().replace(Verdicts.FILE, file.toString());
    }

    private static String ourVerdict(Path file, int exitStatus) {
        try {
            new CorosyncConfigurationReader(new FakeHost("here"), Path.of("/nope")).check(file, null);
            return "";
        } catch (ConfigurationException e) {
            assertEquals(exitStatus, e.exitStatus());
            return e.problems().get(0).toString();
        }
    }

    /** The output and exit status of a run. */
    private record Outcome(String text, int exitStatus) {}

    private static Outcome corosyncVerdict(Path file) throws IOException, InterruptedException {
        Outcome output = run("-t", "-c", file.toString());
        if (output.text().contains("exiting normally")) {
            return new Outcome("", output.exitStatus());
        }
        String text = output.text()
                .lines()
                .filter(line -> !line.isEmpty() && !line.contains("Corosync Cluster Engine exiting"))
                .map(line -> line.replaceFirst("^[A-Z][a-z]{2} .*\\[MAIN  \\] ", ""))
                .collect(Collectors.joining("\n"));
        return new Outcome(text, output.exitStatus());
    }

    private static Outcome run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(COROSYNC.toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(20, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IOException("corosync does not end: " + command);
        }
        return new Outcome(output, process.exitValue());
    }
}
