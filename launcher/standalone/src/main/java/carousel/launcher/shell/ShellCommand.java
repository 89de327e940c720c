package carousel.launcher.shell;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The {@code carousel-shell} command, a client for the shell of a running node.
 *
 * <p>Monitoring runs it every few seconds. The path of a non-interactive command therefore avoids lambdas, streams and
 * regular expressions, whose first use costs as much as the start of the JVM.
 */
public final class ShellCommand {
    private static final int FAILED = 1;
    private static final int USAGE_ERROR = 2;
    private static final int NODE_ABSENT = 3;
    private static final int NOT_FOUND = 127;

    /** The exit status for a closed output pipe: 128 + SIGPIPE, as shells report it for Corosync's tools. */
    private static final int OUTPUT_FAILED = 141;

    /** The commands that adapt to a terminal. Commands that replace Corosync's tools always print the same output. */
    private static final Set<String> VIEWS = Set.of("ring", "links", "providers", "services", "watch");

    private final @Nullable Path state;
    private final @Nullable String line;
    private final @Nullable String tool;
    private final List<String> arguments;
    private final boolean interactive;
    private final boolean isUnlisted;

    private final @Nullable MonitoringCheck check;
    private boolean wasConnected;

    private final OutputStream output = new StandardOutput();

    ShellCommand(ShellRequest request) {
        state = request.state();
        line = request.line();
        tool = request.tool();
        arguments = request.arguments();
        interactive = request.interactive();
        isUnlisted = request.isUnlisted();
        check = MonitoringCheck.of(request);
    }

    /** Runs the client and exits with the status of the last command. */
    public static void main(String[] arguments) {
        ShellRequest usual = ShellRequest.ofUsualForm(List.of(arguments));
        int status = usual == null ? ShellOptions.execute(arguments) : new ShellCommand(usual).call();
        if (usual != null && !usual.interactive()) {
            // No terminal needs restoring. System.exit would first load the logging framework.
            Runtime.getRuntime().halt(status);
        }
        System.exit(status);
    }

    /** Returns the exit status. */
    int call() {
        if (tool != null && !isCommandName(tool)) {
            return unknownTool();
        }
        int status = run();
        return isUnlisted && (!wasConnected || status == NOT_FOUND) ? unknownTool() : status;
    }

    private static boolean isCommandName(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isLetter = c == '_' || (c < 128 && Character.isLetter(c));
            if (!isLetter && (i == 0 || "0123456789:.-".indexOf(c) < 0)) {
                return false;
            }
        }
        return !name.isEmpty();
    }

    private int unknownTool() {
        System.err.println("carousel: unknown command \"" + tool + "\" (\"carousel help\" lists the commands)");
        return USAGE_ERROR;
    }

    private int run() {
        try {
            if (check != null) {
                MonitoringCheck.Result result = check.run();
                output.write(result.output().getBytes(StandardCharsets.UTF_8));
                return result.status();
            }
            Path directory =
                    state != null ? state : RunningNodes.only(RunningNodes.stateDirectories(RunningNodes.SOCKETS));
            return connectAndRun(directory);
        } catch (NodeAbsentException e) {
            System.err.println("carousel-shell: " + e.getMessage());
            return NODE_ABSENT;
        } catch (StandardOutput.OutputFailure e) {
            System.err.println("carousel-shell: " + e.getMessage());
            return OUTPUT_FAILED;
        } catch (IOException | UncheckedIOException e) {
            System.err.println("carousel-shell: " + e.getMessage());
            return FAILED;
        }
    }

    private int connectAndRun(Path directory) throws IOException, NodeAbsentException {
        try (ShellConnection connection = ShellConnection.open(directory)) {
            wasConnected = true;
            // Other tools save the exchange, and the interactive shell prompts with its line editor.
            if (tool == null
                    ? line != null || !interactive
                    : tool.equals("cluster") || tool.equals("carousel:cluster")) {
                connection.offer(new Dialogue(interactive ? Dialogue::readStandardInput : null, System.getenv()));
            }
            if (tool != null) {
                return interactive && VIEWS.contains(tool)
                        ? onTerminal(connection, tool, ToolRunner.command(tool, arguments))
                        : new ToolRunner(connection, System.in)
                                .run(tool, arguments, Path.of("").toAbsolutePath(), output, System.err);
            }
            connection.execute(
                    ToolRunner.directoryVariable(Path.of("").toAbsolutePath()),
                    OutputStream.nullOutputStream(),
                    System.err);
            if (line != null) {
                return interactive ? onTerminal(connection, line, line) : connection.execute(line, output, System.err);
            }
            if (interactive) {
                new InteractiveShell(connection, directory.resolve("shell.history")).run();
                return 0;
            }
            return executeLines(connection);
        }
    }

    /**
     * Runs a command line with variables that describe the terminal.
     *
     * @param command the command, used to decide whether a key press ends it
     */
    private int onTerminal(ShellConnection connection, String command, String line) throws IOException {
        boolean isEndedByKey = TerminalRunner.isEndedByKey(command);
        String variables;
        try (Terminal terminal = terminal()) {
            if (isEndedByKey) {
                terminal.handle(Terminal.Signal.INT, signal -> interrupt(connection));
                return new TerminalRunner(connection, terminal)
                        .runUntilKey(TerminalRunner.variables(terminal) + line, output, System.err);
            }
            variables = TerminalRunner.variables(terminal);
        }
        // The terminal is back in its normal mode here, so Ctrl-C terminates this client.
        return connection.execute(variables + line, output, System.err);
    }

    private static Terminal terminal() throws IOException {
        return TerminalBuilder.builder().system(true).provider("exec").build();
    }

    private static void interrupt(ShellConnection connection) {
        try {
            connection.interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int executeLines(ShellConnection connection) throws IOException {
        int status = 0;
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String next = input.readLine(); next != null; next = input.readLine()) {
            if (!next.isBlank()) {
                status = connection.execute(next, output, System.err);
            }
        }
        return status;
    }
}
