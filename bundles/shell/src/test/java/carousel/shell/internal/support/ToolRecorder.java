package carousel.shell.internal.support;

import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Runs a tool and captures its output and exit status. */
public final class ToolRecorder {
    public interface Run {
        void run(ToolOutput output) throws CommandFailure, InterruptedException;
    }

    public record Outcome(int status, String output, String errors) {}

    private ToolRecorder() {}

    public static Outcome record(Run run) throws InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        ToolOutput output = new ToolOutput(
                new PrintStream(out, true, StandardCharsets.UTF_8), new PrintStream(err, true, StandardCharsets.UTF_8));
        int status = 0;
        try {
            run.run(output);
        } catch (CommandFailure e) {
            if (!e.message().isEmpty()) {
                output.error(e.message());
            }
            status = e.status();
        }
        return new Outcome(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
