package carousel.service.maglev.internal.host;

import carousel.api.process.ChildProcesses;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs the administrator's programs, without a shell. */
public final class Programs {
    private Programs() {}

    /**
     * Runs a program and blocks until it exits. Kills it and its descendants after the timeout.
     *
     * @param environment additional environment variables
     * @return why it failed, such as {@code exited with status 1}, or an empty string on success
     */
    public static String run(List<String> command, Map<String, String> environment, Duration timeout) {
        try {
            ProcessBuilder builder = ChildProcesses.builder(command)
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            builder.environment().putAll(environment);
            Process process = builder.start();
            if (!ChildProcesses.waitOrKill(process, timeout.toMillis())) {
                return "did not exit within " + timeout.toMillis() + " ms and was killed";
            }
            return process.exitValue() == 0 ? "" : "exited with status " + process.exitValue();
        } catch (IOException e) {
            return "could not be started: " + e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "was interrupted, because the node is stopping";
        }
    }
}
