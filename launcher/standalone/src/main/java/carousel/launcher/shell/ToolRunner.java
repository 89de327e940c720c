package carousel.launcher.shell;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command of the node's shell like a local program. Relative paths start at the caller's directory, and the
 * command reads the caller's standard input. A command that tracks changes stops on {@code q} or at the end of input.
 */
final class ToolRunner {
    private static final int INTERRUPTED = 130;
    private static final int MAX_INPUT_BYTES = 1 << 18;

    private final ShellConnection connection;
    private final InputStream input;
    private volatile boolean quit;

    ToolRunner(ShellConnection connection, InputStream input) {
        this.connection = connection;
        this.input = input;
    }

    /**
     * Runs the tool.
     *
     * @param directory the base directory for relative paths
     * @return the exit status
     */
    int run(String tool, List<String> arguments, Path directory, OutputStream output, OutputStream errors)
            throws IOException {
        byte[] bytes = arguments.contains("-") ? input.readNBytes(MAX_INPUT_BYTES + 1) : null;
        if (bytes != null && bytes.length > MAX_INPUT_BYTES) {
            throw new IOException("standard input has more than " + MAX_INPUT_BYTES + " bytes; name a file instead");
        }
        OutputStream watched =
                tracksChanges(tool, arguments) ? new FirstWriteHook(output, this::startAwaitingQuit) : output;
        int status = connection.execute(line(tool, arguments, directory, bytes), watched, errors);
        return quit && status == INTERRUPTED ? 0 : status;
    }

    /** Returns whether the tool runs until the user quits it. Only then is standard input watched for the quit key. */
    private static boolean tracksChanges(String tool, List<String> arguments) {
        return tool.equals("cmapctl") && arguments.stream().anyMatch(argument -> argument.matches("-[a-zA-Z]*[tT]"));
    }

    /** Builds the command line for the node's shell, including the working directory and the input. */
    static String line(String tool, List<String> arguments, Path directory, byte @Nullable [] input) {
        return directoryVariable(directory) + "; "
                + (input == null ? "" : "tool_input=" + quoted(HexFormat.of().formatHex(input)) + "; ")
                + command(tool, arguments);
    }

    static String directoryVariable(Path directory) {
        return "tool_directory=" + quoted(directory.toString());
    }

    /** Builds the call, with each argument quoted. */
    static String command(String tool, List<String> arguments) {
        StringJoiner words = new StringJoiner(" ");
        for (String argument : arguments) {
            words.add(quoted(argument));
        }
        return tool + " " + words;
    }

    private static String quoted(String argument) {
        return "'" + argument.replace("'", "'\\''") + "'";
    }

    /** Starts watching for the quit key. Called after the tool's first output. */
    private void startAwaitingQuit() {
        Thread thread = new Thread(this::awaitQuit, "carousel-tool-input");
        thread.setDaemon(true);
        thread.start();
    }

    private void awaitQuit() {
        try {
            int octet = input.read();
            while (octet >= 0 && octet != 'q') {
                octet = input.read();
            }
            quit = true;
            connection.interrupt();
        } catch (IOException e) {
            quit = true; // Either the connection has closed, which ends the tool, or the input cannot be read.
        }
    }
}
