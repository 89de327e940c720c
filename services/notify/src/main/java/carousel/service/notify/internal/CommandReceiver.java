package carousel.service.notify.internal;

import carousel.api.process.ChildProcesses;
import carousel.service.notify.internal.DeliveryException.Kind;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Runs a program for each event. The event's line is the argument, and its fields are passed in the environment
 * variables {@code CAROUSEL_*}.
 */
final class CommandReceiver implements Receiver {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private static final File DEV_NULL = new File("/dev/null");

    private final String program;
    private final Duration timeout;

    CommandReceiver(String program, Duration timeout) {
        this.program = program;
        this.timeout = timeout;
    }

    @Override
    public boolean mayQueryNode() {
        return true;
    }

    @Override
    public void send(Notification notification) throws DeliveryException, InterruptedException {
        Process process = start(notification);
        if (!ChildProcesses.waitOrKill(process, timeout.toMillis())) {
            throw new DeliveryException(
                    Kind.TIMED_OUT, "it did not exit within " + timeout.toSeconds() + " s and was killed");
        }
        if (process.exitValue() != 0) {
            throw new DeliveryException(Kind.FAILED, "it exited with status " + process.exitValue());
        }
    }

    private Process start(Notification notification) throws DeliveryException {
        try {
            ProcessBuilder builder = ChildProcesses.builder(
                            List.of(program, notification.event().line()))
                    .redirectInput(DEV_NULL)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD);
            notification
                    .fields()
                    .forEach((name, value) ->
                            builder.environment().put("CAROUSEL_" + name.toUpperCase(Locale.ROOT), value.toString()));
            return builder.start();
        } catch (IOException e) {
            // Hide arguments that were mistakenly put in the command setting: they may contain a secret.
            String reason = String.valueOf(e.getMessage()).replace(program, program.replaceFirst("(?s)\\s.*", " ..."));
            throw new DeliveryException(
                    Kind.UNAVAILABLE, reason + "; command must name an executable file, without arguments");
        }
    }
}
