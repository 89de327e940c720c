package carousel.shell.internal.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.filter.Filters;
import carousel.shell.internal.filter.ScriptCommands;
import carousel.shell.internal.interpreter.CommandResolver;
import carousel.shell.internal.interpreter.Interpreter;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.apache.felix.service.command.CommandSession;

/** A session of the real Gogo processor, with the interpreter and the filters. */
public final class TestShell implements AutoCloseable {
    public record Outcome(int status, String output, String errors) {}

    private final ThreadIOImpl threadIo = new ThreadIOImpl();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CommandResolver commands;

    public final CommandProcessorImpl processor = new CommandProcessorImpl(threadIo);
    public final CommandSession session = processor.createSession(InputStream.nullInputStream(), out, err);

    public TestShell(List<Builtin> more) {
        commands = new CommandResolver(
                Stream.of(Filters.builtins(), ScriptCommands.builtins(), more)
                        .flatMap(List::stream)
                        .toList(),
                () -> List.of("carousel.console"));
        threadIo.start();
    }

    public Outcome run(String line) throws InterruptedException {
        out.reset();
        err.reset();
        ToolOutput output = new ToolOutput(
                new PrintStream(out, true, StandardCharsets.UTF_8), new PrintStream(err, true, StandardCharsets.UTF_8));
        int status = 0;
        String message = "";
        try {
            new Interpreter(commands).run(session, line, output);
        } catch (CommandFailure e) {
            status = e.status();
            message = e.message();
        }
        return new Outcome(
                status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8) + message);
    }

    public void prints(String line, String output) throws InterruptedException {
        assertEquals(new Outcome(0, output, ""), run(line), line);
    }

    public void fails(String line, int status, String messageStart) throws InterruptedException {
        Outcome outcome = run(line);
        assertTrue(outcome.status() == status && outcome.errors().startsWith(messageStart), line + ": " + outcome);
    }

    @Override
    public void close() {
        processor.stop();
        threadIo.stop();
    }
}
