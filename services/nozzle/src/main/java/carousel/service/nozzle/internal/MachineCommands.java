package carousel.service.nozzle.internal;

import carousel.common.process.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs programs with a timeout. Their output goes to a temporary file: with a pipe, a background process of a script
 * would die of SIGPIPE after the script has exited.
 */
final class MachineCommands implements ExternalCommands {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_REPORTED_BYTES = 500;
    private static final Path NULL_DEVICE = Path.of("/dev/null");

    @Override
    public void run(List<String> command) throws IOException {
        Path output;
        try {
            output = Files.createTempFile(Path.of(System.getProperty("java.io.tmpdir")), "carousel-nozzle", null);
        } catch (IOException e) {
            // Without a temporary file, run the command anyway and discard its output.
            run(command, NULL_DEVICE);
            return;
        }
        try {
            run(command, output);
        } finally {
            Files.deleteIfExists(output);
        }
    }

    private static void run(List<String> command, Path output) throws IOException {
        try {
            Program.Result result = Program.of(command).outputTo(output).run(TIMEOUT);
            if (result.timedOut()) {
                throw new IOException("it did not exit within " + TIMEOUT.toSeconds() + " s");
            }
            if (!result.succeeded()) {
                throw new IOException("status " + result.status() + " " + firstOutput(output));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static String firstOutput(Path output) throws IOException {
        try (InputStream in = Files.newInputStream(output)) {
            return new String(in.readNBytes(MAX_REPORTED_BYTES), StandardCharsets.UTF_8)
                    .strip()
                    .replace('\n', ' ');
        }
    }
}
