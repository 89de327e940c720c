package carousel.service.nozzle.internal;

import carousel.api.process.ChildProcesses;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs programs with a timeout. Their output goes through a pipe, so no temporary directory is needed. */
final class MachineCommands implements Commands {
    private static final long TIMEOUT_SECONDS = 30;
    private static final long POLL_MILLIS = 10;
    private static final int MAX_REPORTED_BYTES = 500;

    @Override
    public void run(List<String> command) throws IOException {
        Process process = ChildProcesses.builder(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .start();
        try (InputStream pipe = process.getInputStream()) {
            String output = awaitExit(process, pipe);
            if (process.exitValue() != 0) {
                throw new IOException(
                        "status " + process.exitValue() + " " + output.strip().replace('\n', ' '));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }

    /** Returns the start of the output. It polls, because a script's background process may keep the pipe open. */
    private static String awaitExit(Process process, InputStream pipe) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        while (System.nanoTime() - deadlineNanos < 0) {
            boolean hasExited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
            byte[] bytes = pipe.readNBytes(pipe.available());
            output.write(bytes, 0, Math.min(bytes.length, MAX_REPORTED_BYTES - output.size()));
            if (hasExited) {
                return output.toString(StandardCharsets.UTF_8);
            }
        }
        throw new IOException("it did not end within " + TIMEOUT_SECONDS + " s");
    }
}
