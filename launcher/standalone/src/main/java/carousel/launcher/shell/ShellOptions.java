package carousel.launcher.shell;

import carousel.launcher.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of {@code carousel-shell}, with its help and its usage errors. */
@Command(
        name = "carousel-shell",
        description = "Connects to the shell of a running node. Without -e, runs interactively on a terminal,"
                + " or reads commands from standard input.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "  0:the last command succeeded, or the interactive session ended",
            "  1:the last command or the connection failed",
            "  2:usage error",
            "  3:no node is running",
            "127:command not found",
            "130:the command was interrupted",
            "141:the output was closed"
        })
final class ShellOptions implements Callable<Integer> {
    @Option(
            names = "--state",
            paramLabel = "DIRECTORY",
            description = "the node's state directory; needed only if several nodes run on this machine")
    private @Nullable Path state;

    @Option(names = "-e", paramLabel = "COMMAND", description = "run this command line and exit with its status")
    private @Nullable String line;

    @Option(
            names = "--tool",
            paramLabel = "NAME",
            description = "run a shell command, such as cmapctl, as a standalone tool with the arguments after --")
    private @Nullable String tool;

    @Parameters(paramLabel = "ARGUMENTS", description = "the tool's options and arguments, after --")
    private List<String> arguments = new ArrayList<>();

    @Option(names = "--interactive", hidden = true, description = "standard input and output are a terminal")
    private boolean interactive;

    @Option(names = "--unlisted", hidden = true, description = "the tool is a typing error, unless a node provides it")
    private boolean isUnlisted;

    /** Runs the client, or prints the help or an error. Returns the exit status. */
    static int execute(String[] words) {
        return new CommandLine(new ShellOptions()).execute(words);
    }

    ShellRequest request() {
        return new ShellRequest(state, line, tool, arguments, interactive, isUnlisted);
    }

    @Override
    public Integer call() {
        return new ShellCommand(request()).call();
    }
}
