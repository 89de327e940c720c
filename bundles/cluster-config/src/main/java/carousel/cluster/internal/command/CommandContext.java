package carousel.cluster.internal.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import carousel.cluster.internal.ClusterComponent;
import carousel.cluster.internal.protocol.ChangeParticipant;
import carousel.cluster.internal.protocol.HistoryEdits;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.LocalDisk;
import carousel.text.command.Caller;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One run of a subcommand in a node.
 *
 * @param variables the variables of the shell session
 */
record CommandContext(
        CommandLine line,
        Function<String, @Nullable Object> variables,
        ToolOutput terminal,
        ClusterComponent component) {
    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

    Caller caller() {
        return new Caller(variables);
    }

    void print(String text) {
        terminal.line(ClusterSyntax.printable(text));
    }

    HistoryEdits historyEdits() throws ClusterException {
        ChangeParticipant participant = component.node().participant();
        return new HistoryEdits(
                participant.history(), participant.state().local().keyFile());
    }

    /** Reads a corosync.conf from a file, or from the caller's standard input if the name is "-". */
    ConfigText readText(String name) throws ClusterException {
        try {
            Optional<byte[]> input = name.equals("-") ? caller().input() : Optional.empty();
            if (input.isPresent()) {
                return ConfigText.parse(new Bytes(input.get()));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new ClusterException("Cannot use standard input: " + e.getMessage() + ".");
        }
        return component.store().readText(file(name));
    }

    /** Resolves the name of a file, and rejects one that means another file to the node than to its caller. */
    Path file(String name) throws ClusterException {
        Path file;
        try {
            file = caller().directory().resolve(name).toAbsolutePath();
        } catch (InvalidPathException e) {
            throw new ClusterException("The node cannot use this file name: " + e.getReason() + ".");
        }
        if (name.equals("-")) {
            throw new ClusterException("This command needs the name of a file, not \"-\".");
        }
        try {
            Optional<String> hidden = privateDirectory(file, Files.readAllLines(MOUNTS, ISO_8859_1));
            if (hidden.isPresent()) {
                throw new ClusterException("The node cannot use " + file + ", because its service has a private "
                        + hidden.get() + ". Use another directory, such as /root.");
            }
        } catch (IOException e) {
            throw LocalDisk.failure("read", MOUNTS, e);
        }
        return file;
    }

    /** Returns the directory above a file that systemd's {@code PrivateTmp} has replaced, according to mountinfo. */
    static Optional<String> privateDirectory(Path file, List<String> mounts) {
        return mounts.stream()
                .map(mount -> mount.split(" ", -1))
                .filter(fields -> fields.length > 4 && fields[3].contains("/systemd-private-"))
                .map(fields -> fields[4])
                .filter(directory -> file.normalize().startsWith(directory))
                .findFirst();
    }
}
