package carousel.itests.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.TestLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs Apache Karaf and controls it through its console. Carousel's artifacts are in its {@code system}
 * directory, and it has no other repository.
 */
final class Karaf {
    private static final Path BUILT = Path.of(System.getProperty("karaf.dir"));
    private static final String PROMPT = "karaf@root()>";

    private final Path home;
    private final List<String> namespacePrefix;
    private Process process;
    private int commands;

    /**
     * Unpacks Karaf.
     *
     * @param namespacePrefix the command prefix that runs a program in Karaf's network namespace
     */
    Karaf(Path home, List<String> namespacePrefix) throws IOException, InterruptedException {
        this.home = Files.createDirectories(home);
        this.namespacePrefix = namespacePrefix;
        program("tar", "xf", BUILT.resolve("karaf.tar.gz").toString(), "--strip-components=1", "-C", home.toString());
        program("cp", "-r", BUILT.resolve("system").toString(), home.toString());
        SubjectPatch.addTo(home);
        append(
                "etc/org.ops4j.pax.url.mvn.cfg",
                "org.ops4j.pax.url.mvn.offline=true",
                "org.ops4j.pax.url.mvn.repositories=",
                "org.ops4j.pax.url.mvn.localRepository=" + file("no-repository"));
    }

    Path file(String name) {
        return home.resolve(name);
    }

    void append(String name, String... lines) throws IOException {
        Files.writeString(file(name), "\n" + String.join("\n", lines) + "\n", StandardOpenOption.APPEND);
    }

    void start() throws IOException, InterruptedException {
        ProcessBuilder builder = inNamespace(file("bin/karaf").toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        // Karaf's script allows a security manager, with which Java 25 does not start.
        builder.environment()
                .put("EXTRA_JAVA_OPTS", "-Djava.security.manager=disallow -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        process = builder.redirectOutput(TestLogs.add(file("console"))).start();
        Await.until("Karaf prompts", () -> console().contains(PROMPT));
        await("system:start-level", "Level 100");
    }

    /** Runs a shell command and returns its output. */
    String shell(String line) throws IOException, InterruptedException {
        int begin = console().length();
        // An unknown command marks the end of the output, because it works during startup and for every role.
        String mark = "end" + ++commands;
        String end = "Command not found: " + mark;
        process.getOutputStream().write((line + "\n" + mark + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        Await.until("Karaf is done with " + line, () -> console().indexOf(end + "\n", begin) >= 0);
        String all = console();
        return output(line, mark, all.substring(all.lastIndexOf('\n', begin) + 1, all.lastIndexOf(end)));
    }

    /**
     * Extracts a command's output. Lines that end with a carriage return are the terminal's echo. Another thread
     * redraws the prompt after each command, sometimes so late that it precedes the next output on the same line, and
     * repeats the command or the mark that has been typed since.
     */
    private static String output(String line, String mark, String console) {
        return console.replaceAll("(?dm)^.*\r\n", "")
                .replaceAll("\r?" + Pattern.quote(PROMPT) + " *(" + Pattern.quote(line) + ")?", "")
                .replaceAll("\\b" + mark + "\\b", "")
                .strip();
    }

    /** Repeats a command until its output contains the text. */
    void await(String line, String text) throws InterruptedException {
        Await.untilAsserted(line + " prints " + text, () -> {
            String output = shell(line);
            assertTrue(output.contains(text), output);
        });
    }

    private String console() throws IOException {
        return Files.readString(file("console")).replaceAll("\\e\\[[0-9;]*m", "");
    }

    String log() throws IOException {
        return Files.readString(file("data/log/karaf.log"));
    }

    /** Runs a program in Karaf's network namespace, checks that it succeeds and returns its output. */
    String program(String... arguments) throws IOException, InterruptedException {
        Process program = inNamespace(arguments).start();
        String output = new String(program.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, program.waitFor(), output);
        return output;
    }

    private ProcessBuilder inNamespace(String... arguments) {
        List<String> command = new ArrayList<>(namespacePrefix);
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    /** Stops Karaf like Ctrl-D. */
    void stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        Await.exit("Karaf", process);
    }

    void kill() throws InterruptedException {
        if (process != null) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }
}
