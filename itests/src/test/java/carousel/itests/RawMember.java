package carousel.itests;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** A C client in a process group that sends and receives arbitrary bytes: the program {@code rawpeer}. */
final class RawMember implements AutoCloseable {
    private final Path output;
    private final Process process;
    private final Writer input;

    /** Compiles the program into a directory and returns its path. */
    static Path build(Path directory) throws IOException, InterruptedException {
        Path program = directory.resolve("rawpeer");
        Path source = Path.of(System.getProperty("native.dir"), "rawpeer.c");
        ProgramRun compiler = ProgramRun.of(
                directory, List.of("cc", "-O2", "-Wall", "-o", program.toString(), source.toString(), "-lcpg"));
        assertEquals(0, compiler.status(), compiler::toString);
        return program;
    }

    /**
     * Starts the client and waits until it has joined.
     *
     * @param prefix the command that selects the node and the user
     */
    RawMember(List<String> prefix, Path program, String group) throws IOException, InterruptedException {
        Path directory = program.resolveSibling(".");
        output = Files.createTempFile(directory, "member", ".out");
        List<String> command = new ArrayList<>(prefix);
        // The path is relative because another user may have no access to the parent directories.
        command.addAll(List.of("./" + program.getFileName(), group));
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        input = process.outputWriter(US_ASCII);
        awaitLine("joined");
    }

    private void awaitLine(String line) throws InterruptedException {
        Await.untilHolds("the client prints " + line, NamespaceRing.PATIENCE, () -> {
            List<String> lines = Files.readAllLines(output);
            assertTrue(lines.contains(line), lines::toString);
        });
    }

    /** Sends a message and waits until the ring has delivered it back. */
    void send(byte[] message) throws IOException, InterruptedException {
        String line = HexFormat.of().formatHex(message);
        input.write(line + "\n");
        input.flush();
        awaitLine(line);
    }

    /** Returns the messages that the client has received completely, including its own. */
    List<ByteBuffer> received() throws IOException {
        String text = Files.readString(output);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .skip(1)
                .map(line -> ByteBuffer.wrap(HexFormat.of().parseHex(line)))
                .toList();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
