package carousel.service.notify.internal;

import carousel.common.process.Program;
import carousel.service.notify.internal.DeliveryException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Runs a program for each event. The event's line is the argument, and its fields are passed in the environment
 * variables {@code CAROUSEL_*}.
 */
final class CommandReceiver implements NotificationReceiver {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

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
        Program.Result result = run(notification);
        if (result.timedOut()) {
            throw new DeliveryException(
                    Kind.TIMED_OUT, "it did not exit within " + timeout.toSeconds() + " s and was killed");
        }
        if (!result.succeeded()) {
            throw new DeliveryException(Kind.FAILED, "it exited with status " + result.status());
        }
    }

    private Program.Result run(Notification notification) throws DeliveryException, InterruptedException {
        Map<String, String> variables = new HashMap<>();
        notification
                .fields()
                .forEach((name, value) -> variables.put("CAROUSEL_" + name.toUpperCase(Locale.ROOT), value.toString()));
        try {
            return Program.of(List.of(program, notification.event().line()))
                    .environment(variables)
                    .discardOutput()
                    .run(timeout);
        } catch (IOException e) {
            // Hide arguments that were mistakenly put in the command setting: they may contain a secret.
            String reason = String.valueOf(e.getMessage()).replace(program, program.replaceFirst("(?s)\\s.*", " ..."));
            throw new DeliveryException(
                    Kind.UNAVAILABLE, reason + "; command must name an executable file, without arguments");
        }
    }
}
