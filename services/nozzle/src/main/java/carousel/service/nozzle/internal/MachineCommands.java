package carousel.service.nozzle.internal;

import carousel.api.process.ChildProcesses;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs programs with a timeout. Their output goes to a temporary file: with a pipe, a background process of a script
 * would die of SIGPIPE after the script has exited.
 */
final class MachineCommands implements Commands {
    private static final long TIMEOUT_SECONDS = 30;
    private static final int MAX_REPORTED_BYTES = 500;
    private static final File NULL_DEVICE = new File("/dev/null");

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
            run(command, output.toFile());
        } finally {
            Files.deleteIfExists(output);
        }
    }

    private static void run(List<String> command, File output) throws IOException {
        Process process = ChildProcesses.builder(command)
                .redirectInput(NULL_DEVICE)
                .redirectOutput(output)
                .redirectErrorStream(true)
                .start();
        try {
            if (!ChildProcesses.waitOrKill(process, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS))) {
                throw new IOException("it did not exit within " + TIMEOUT_SECONDS + " s");
            }
            if (process.exitValue() != 0) {
                throw new IOException("status " + process.exitValue() + " " + firstOutput(output.toPath()));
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
