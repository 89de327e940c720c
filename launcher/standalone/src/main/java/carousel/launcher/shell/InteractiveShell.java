package carousel.launcher.shell;

import carousel.text.command.Caller;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/** The interactive shell, with history and completion by the node. Ctrl-C interrupts a command and Ctrl-D exits. */
final class InteractiveShell {
    private final ShellConnection connection;
    private final Path history;

    InteractiveShell(ShellConnection connection, Path history) {
        this.connection = connection;
        this.history = history;
    }

    void run() throws IOException {
        // The "exec" provider uses stty, so no native library is needed.
        try (Terminal terminal =
                TerminalBuilder.builder().system(true).provider("exec").build()) {
            terminal.handle(Terminal.Signal.INT, signal -> interrupt());
            terminal.writer()
                    .println(connection.version() + " on " + connection.nodeName()
                            + "; type \"help\" for the commands, or press Ctrl-D to exit");
            LineReader reader = reader(terminal);
            connection.offer(new Dialogue(prompt -> answer(terminal, prompt), System.getenv()));
            connection.execute(Caller.INTERACTIVE_SHELL + "=yes", OutputStream.nullOutputStream(), System.err);
            TerminalRunner run = new TerminalRunner(connection, terminal);
            String line = next(reader);
            while (line != null && !line.strip().matches("exit|logout")) {
                if (!line.isBlank()) {
                    run.run(line, terminal.output(), terminal.output());
                }
                line = next(reader);
            }
        }
    }

    /** Reads the answer to a question with another line editor, which keeps it out of the history. */
    private static String answer(Terminal terminal, String prompt) {
        try {
            return LineReaderBuilder.builder().terminal(terminal).build().readLine(prompt);
        } catch (UserInterruptException | EndOfFileException e) {
            return "";
        }
    }

    private LineReader reader(Terminal terminal) {
        // Gogo interprets quotes and braces, so the line editor must leave them alone.
        DefaultParser parser = new DefaultParser().escapeChars(null);
        parser.setEofOnUnclosedQuote(false);
        return LineReaderBuilder.builder()
                .terminal(terminal)
                .appName("carousel")
                .parser(parser)
                .completer((reader, line, candidates) -> complete(line, candidates))
                .variable(LineReader.HISTORY_FILE, history)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .build();
    }

    private @Nullable String next(LineReader reader) {
        try {
            return reader.readLine(connection.nodeName() + "> ");
        } catch (UserInterruptException e) {
            return ""; // Ctrl-C at the prompt discards the line.
        } catch (EndOfFileException e) {
            return null;
        }
    }

    private void complete(ParsedLine line, List<Candidate> candidates) {
        try {
            connection.complete(line.line(), line.cursor()).stream()
                    // No space follows a directory, so that the next Tab continues inside it.
                    .map(word -> new Candidate(word, word, null, null, null, null, !word.endsWith("/")))
                    .forEach(candidates::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void interrupt() {
        try {
            connection.interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
