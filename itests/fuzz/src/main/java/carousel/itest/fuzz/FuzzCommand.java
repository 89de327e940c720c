package carousel.itest.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs the fuzzer over several targets in turn, and divides the time between them.
 *
 * @param <T> the type of the targets
 */
@Command(
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:no fault was found", "1:a fault was found; the output names the input", "2:usage error"})
abstract class FuzzCommand<T> implements Callable<Integer> {
    private static final int FOUND = 1;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "60",
            description = "total run time of all targets in seconds (default: 60)")
    private int seconds;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            required = true,
            description = "directory for the corpus, findings and logs")
    private Path work = Path.of("");

    private final List<T> targets;
    private final Function<T, String> label;

    FuzzCommand(List<T> targets, Function<T, String> label) {
        this.targets = targets;
        this.label = label;
    }

    /** Returns the label of the target that the user selected, or an empty string for all targets. */
    abstract String selectedLabel();

    /**
     * Seeds the fuzzer and runs it on one target.
     *
     * @return whether a fault was found
     */
    abstract boolean fuzz(T target, Fuzzer fuzzer, int targetSeconds) throws IOException, InterruptedException;

    /** Parses the arguments, runs the command and exits with its status. */
    final void runAndExit(String[] arguments) {
        System.exit(new CommandLine(this).execute(arguments));
    }

    @Override
    public final Integer call() throws IOException, InterruptedException {
        String only = selectedLabel();
        List<T> chosen = targets.stream()
                .filter(target -> only.isEmpty() || label.apply(target).equals(only))
                .toList();
        if (chosen.isEmpty()) {
            return usageError("unknown target " + only);
        }
        if (seconds < chosen.size()) {
            return usageError(
                    "--seconds is " + seconds + ", expected at least " + chosen.size() + " (one for each target)");
        }
        boolean isFound = false;
        for (T target : chosen) {
            isFound |= fuzz(target, new Fuzzer(work, label.apply(target)), seconds / chosen.size());
        }
        return isFound ? FOUND : 0;
    }

    private static int usageError(String message) {
        System.err.println("carousel fuzz: " + message);
        return CommandLine.ExitCode.USAGE;
    }
}
