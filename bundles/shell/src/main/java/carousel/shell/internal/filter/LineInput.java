package carousel.shell.internal.filter;

import carousel.api.os.FileErrors;
import carousel.shell.internal.command.Invocation;
import carousel.text.Printable;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.Reader;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.apache.felix.service.command.Process;
import org.jspecify.annotations.Nullable;

/** The lines of a pipe or a file, as UTF-8. Their length is limited, because filters run in the node's heap. */
final class LineInput implements AutoCloseable {
    static final int MAX_LINE_CHARACTERS = 1 << 20;

    private final String name;
    private final Reader reader;
    private boolean isFirstLine = true;

    private LineInput(String name, InputStream input) {
        this.name = Printable.of(name);
        reader = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
    }

    /** Opens the file that an operand names, or the pipe if that operand is missing or "-". */
    static LineInput open(Invocation call, int operand) throws CommandFailure {
        String name = call.optionalOperand(operand).orElse("-");
        if (name.equals("-")) {
            return new LineInput("the input", standardInput(call));
        }
        try {
            Path file = call.file(name);
            // Opening a FIFO or a device can block where Ctrl-C does not reach it.
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                throw new IOException("Not a regular file");
            }
            return new LineInput(name, Files.newInputStream(file));
        } catch (IOException | InvalidPathException e) {
            throw new CommandFailure("Cannot read " + Printable.of(name) + ": " + FileErrors.reason(e));
        }
    }

    private static InputStream standardInput(Invocation call) throws CommandFailure {
        Process stage = Process.Utils.current();
        if (!stage.isTty(0) || stage.job().parent() != null) {
            // Gogo closes the pipe. Inside a closure, this may be the input of the whole session.
            return new FilterInputStream(stage.in()) {
                @Override
                public void close() {}
            };
        }
        return new ByteArrayInputStream(new Caller(call.session()::get)
                .input()
                .orElseThrow(() -> call.line().usageError("no input, expected a file or a pipe in the node's shell")));
    }

    /** Returns the next line without its LF or CRLF, or null at the end. */
    @Nullable
    String next() throws CommandFailure, InterruptedException {
        try {
            String line = readLine();
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return line;
        } catch (IOException e) {
            if (Thread.interrupted() || e instanceof InterruptedIOException || e instanceof ClosedChannelException) {
                throw new InterruptedException();
            }
            throw new CommandFailure("Cannot read " + name + ": " + FileErrors.reason(e));
        }
    }

    private @Nullable String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        int character = reader.read();
        if (isFirstLine && character == 0xFEFF) {
            character = reader.read();
        }
        isFirstLine = false;
        if (character < 0) {
            return null;
        }
        for (; character >= 0 && character != '\n'; character = reader.read()) {
            if (character == 0) {
                throw new IOException("It is binary or UTF-16, expected UTF-8 text");
            }
            if (line.append((char) character).length() > MAX_LINE_CHARACTERS) {
                throw new IOException("A line has more than " + MAX_LINE_CHARACTERS + " characters");
            }
        }
        int end = line.length();
        return line.substring(0, end > 0 && line.charAt(end - 1) == '\r' ? end - 1 : end);
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
