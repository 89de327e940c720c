package carousel.service.maglev.internal.common.host;

import carousel.common.process.Program;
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
            Program.Result result =
                    Program.of(command).environment(environment).discardOutput().run(timeout);
            if (result.timedOut()) {
                return "did not exit within " + timeout.toMillis() + " ms and was killed";
            }
            return result.succeeded() ? "" : "exited with status " + result.status();
        } catch (IOException e) {
            return "could not be started: " + e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "was interrupted, because the node is stopping";
        }
    }
}
