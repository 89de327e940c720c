package carousel.itests.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Apache Karaf as it is released, with Carousel's artifacts in its folder {@code system} and no other repository. Used by its console. */
final class Karaf {
    static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final Path BUILT = Path.of(System.getProperty("karaf.dir"));
    private static final String PROMPT = "karaf@root()>";

    private final Path home;
    private final List<String> inside;
    private Process process;
    private int commands;

    /**
     * Unpacks it.
     *
     * @param inside the words that run a program in its network
     */
    Karaf(Path home, List<String> inside) throws IOException, InterruptedException {
        this.home = Files.createDirectories(home);
        this.inside = inside;
        program("tar", "xf", BUILT.resolve("karaf.tar.gz").toString(), "--strip-components=1", "-C", home.toString());
        program("cp", "-r", BUILT.resolve("system").toString(), home.toString());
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
        ProcessBuilder builder = beside(file("bin/karaf").toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("EXTRA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        process = builder.redirectOutput(file("console").toFile()).start();
        Await.until("Karaf prompts", PATIENCE, () -> console().contains(PROMPT));
        await("system:start-level", "Level 100");
    }

    /** Types a line, and answers what it printed. */
    String shell(String line) throws IOException, InterruptedException {
        int begin = console().length();
        // An unknown command is answered also while Karaf has no others yet, and to a user of any role.
        String mark = "end" + ++commands;
        String end = "Command not found: " + mark;
        process.getOutputStream().write((line + "\n" + mark + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        Await.until("Karaf is done with " + line, PATIENCE, () -> console().indexOf(end + "\n", begin) >= 0);
        String all = console();
        return answer(line, all.substring(all.lastIndexOf('\n', begin) + 1, all.lastIndexOf(end)));
    }

    /**
     * What a command printed. The terminal's echo is in lines that end with a carriage return. Another thread draws the prompt again when a command has
     * ended, at times so late that the next one's answer follows in the same line.
     */
    private static String answer(String line, String console) {
        return console.replaceAll("(?dm)^.*\r\n", "")
                .replaceAll("\r?" + Pattern.quote(PROMPT) + " *(" + Pattern.quote(line) + ")?", "")
                .strip();
    }

    /** Types a line until its answer has a text. */
    void await(String line, String text) throws InterruptedException {
        Await.untilHolds(line + " says " + text, PATIENCE, () -> {
            String answer = shell(line);
            assertTrue(answer.contains(text), answer);
        });
    }

    private String console() throws IOException {
        return Files.readString(file("console")).replaceAll("\\e\\[[0-9;]*m", "");
    }

    String log() throws IOException {
        return Files.readString(file("data/log/karaf.log"));
    }

    /** Runs a program beside Karaf, which must succeed, and answers what it printed. */
    String program(String... words) throws IOException, InterruptedException {
        Process program = beside(words).start();
        String output = new String(program.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, program.waitFor(), output);
        return output;
    }

    private ProcessBuilder beside(String... words) {
        List<String> command = new ArrayList<>(inside);
        command.addAll(List.of(words));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    /** Ends it as Ctrl-D does. */
    void stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertTrue(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), "Karaf ends");
    }

    void kill() throws InterruptedException {
        if (process != null) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }
}
