package carousel.launcher.shell;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jline.utils.NonBlockingReader;

/** Runs commands on a terminal. Passes them its size and colour support, and lets any key stop {@code watch}. */
final class TerminalRunner {
    private static final int INTERRUPTED = 130;
    private static final long KEY_POLL_MILLIS = 100;

    /** Matches a {@code watch} command whose output is not piped to another command. */
    private static final Pattern ENDED_BY_KEY = Pattern.compile("(?s)\\s*(carousel:)?watch(\\s[^|;&\n]*)?");

    private final ShellConnection connection;
    private final Terminal terminal;

    TerminalRunner(ShellConnection connection, Terminal terminal) {
        this.connection = connection;
        this.terminal = terminal;
    }

    /** Returns the variable assignments that describe the terminal, to be prepended to a command line. */
    static String variables(Terminal terminal) {
        boolean colours = System.getenv("NO_COLOR") == null
                && !terminal.getType().toLowerCase(Locale.ROOT).startsWith("dumb");
        return "terminal_rows=" + terminal.getHeight() + "; terminal_columns=" + terminal.getWidth()
                + "; terminal_colours=" + colours + "; ";
    }

    static boolean isEndedByKey(String line) {
        return ENDED_BY_KEY.matcher(line).matches();
    }

    /** Runs a command line and returns its exit status, which is 0 if a key press stopped {@code watch}. */
    int run(String line, OutputStream output, OutputStream errors) throws IOException {
        String withVariables = variables(terminal) + line;
        return isEndedByKey(line)
                ? runUntilKey(withVariables, output, errors)
                : connection.execute(withVariables, output, errors);
    }

    /** Runs a command until a key is pressed. The terminal is in raw mode, but Ctrl-C still sends a signal. */
    int runUntilKey(String line, OutputStream output, OutputStream errors) throws IOException {
        Attributes before = terminal.enterRawMode();
        KeyWatcher keyWatcher = new KeyWatcher(terminal.reader());
        Thread thread = new Thread(keyWatcher, "carousel-keys");
        thread.setDaemon(true);
        try {
            // Read keys only after the first output, so that type-ahead cannot stop the view before it appears.
            int status = connection.execute(line, new FirstWriteHook(output, thread::start), errors);
            return keyWatcher.pressed && status == INTERRUPTED ? 0 : status;
        } finally {
            keyWatcher.stopped = true;
            join(thread);
            terminal.setAttributes(before);
        }
    }

    /** Waits for the key reader to stop, because the line editor reads from the same terminal next. */
    private static void join(Thread thread) {
        try {
            thread.join(10 * KEY_POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for one key while the command runs. */
    private final class KeyWatcher implements Runnable {
        private final NonBlockingReader reader;
        private volatile boolean stopped;
        private volatile boolean pressed;

        KeyWatcher(NonBlockingReader reader) {
            this.reader = reader;
        }

        @Override
        public void run() {
            try {
                while (!stopped) {
                    int key = reader.read(KEY_POLL_MILLIS);
                    if (key >= 0) {
                        pressed = true;
                        connection.interrupt();
                        return;
                    }
                    if (key == NonBlockingReader.EOF) {
                        return;
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e); // the connection is closed, which also stops the command
            }
        }
    }
}
