package carousel.text.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.text.ShellFrame;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The user who runs a shell command. The shell client describes the user in session variables, asks questions and runs
 * the editor. Other callers, such as a command from another node, can do none of this.
 *
 * @param variables the session's variables, usually {@code session::get}
 */
public record Caller(Function<String, @Nullable Object> variables) {
    /** The variable with the user's name, as the client reports it. */
    public static final String USER = "tool_user";

    /** The variable that is "terminal" if the client can ask and edit, and "editor" if it can only edit. */
    public static final String DIALOGUE = "tool_dialogue";

    /** The variable that only the interactive shell sets. A script can have a terminal too. */
    public static final String INTERACTIVE_SHELL = "tool_interactive";

    /** The variable with the user's working directory. */
    public static final String DIRECTORY = "tool_directory";

    /** The variable with the standard input of a standalone tool, in hexadecimal. */
    private static final String INPUT = "tool_input";

    /** The variable with the {@link Client}. */
    public static final String CLIENT = ".client";

    /** The connection to the shell client. */
    public interface Client {
        /** Sends a {@link ShellFrame} and returns the payload of the response, or nothing if the user declines. */
        Optional<byte[]> request(char type, byte[] payload);
    }

    /** Returns the name of the user who runs this process, or who has called it through sudo. */
    public static String userOfProcess(Map<String, String> environment) {
        String user = System.getProperty("user.name");
        return user.equals("root") ? environment.getOrDefault("SUDO_USER", user) : user;
    }

    /** Returns the name of the user, or that of the node's user if the client has not reported one. */
    public String user() {
        Object user = variables.apply(USER);
        return user == null ? System.getProperty("user.name") : user.toString();
    }

    /** Returns the base for relative file names: the user's directory if known, otherwise the node's. */
    public Path directory() {
        return Path.of(Objects.toString(variables.apply(DIRECTORY), ""));
    }

    /** Returns the standard input that a standalone tool has forwarded. */
    public Optional<byte[]> input() {
        return Optional.ofNullable(variables.apply(INPUT))
                .map(hex -> HexFormat.of().parseHex(hex.toString()));
    }

    public boolean hasTerminal() {
        return canEdit() && "terminal".equals(String.valueOf(variables.apply(DIALOGUE)));
    }

    /** Returns whether the user has typed the command at the prompt of the node's shell. */
    public boolean isInteractiveShell() {
        return hasTerminal() && variables.apply(INTERACTIVE_SHELL) != null;
    }

    public boolean canEdit() {
        return variables.apply(DIALOGUE) != null && variables.apply(CLIENT) != null;
    }

    /** Asks a question and waits for the answer. Returns false without a terminal, and after an interrupt. */
    public boolean confirm(String question) {
        return hasTerminal()
                && request(ShellFrame.CONFIRM, question.getBytes(UTF_8)).isPresent();
    }

    /**
     * Lets the user edit up to {@link ShellFrame#MAX_PAYLOAD_BYTES}, and waits for the result. The client keeps the
     * edited file unless the command succeeds.
     *
     * @return nothing if there is no editor, if it fails, or after an interrupt
     */
    public Optional<byte[]> edit(byte[] content) {
        return canEdit() ? request(ShellFrame.EDIT, content) : Optional.empty();
    }

    private Optional<byte[]> request(char type, byte[] payload) {
        return variables.apply(CLIENT) instanceof Client client ? client.request(type, payload) : Optional.empty();
    }
}
