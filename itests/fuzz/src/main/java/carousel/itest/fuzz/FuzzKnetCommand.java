package carousel.itest.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the fuzzer over each knet target in turn, in separate processes. */
@Command(
        name = "carousel fuzz knet",
        description = {
            "Tests the knet receive path with a coverage-guided fuzzer (Jazzer), starting from recorded libknet traffic."
                    + " The corpus is kept for the next run.",
            "Targets: clear, sealed, sequence, crypto, decompressor."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:no fault was found", "1:a fault was found; the output names the input", "2:usage error"})
public final class FuzzKnetCommand implements Callable<Integer> {
    private static final int FOUND = 1;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "60",
            description = "total run time of all targets in seconds (default: 60)")
    private int seconds;

    @Option(names = "--target", paramLabel = "NAME", description = "run only this target")
    private String only = "";

    @Option(
            names = "--recordings",
            paramLabel = "DIR",
            required = true,
            description = "directory with the libknet recordings that seed the corpus")
    private Path recordings = Path.of("");

    @Option(
            names = "--work",
            paramLabel = "DIR",
            required = true,
            description = "directory for the corpus, findings and logs")
    private Path work = Path.of("");

    private FuzzKnetCommand() {}

    /** Runs the fuzzer and exits with the result. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new FuzzKnetCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<KnetTarget> chosen = Stream.of(KnetTarget.values())
                .filter(target -> only.isEmpty() || target.label().equals(only))
                .toList();
        if (chosen.isEmpty() || seconds < chosen.size()) {
            System.err.println("carousel fuzz: "
                    + (chosen.isEmpty()
                            ? "unknown target " + only
                            : "--seconds must allow at least one second for each target"));
            return CommandLine.ExitCode.USAGE;
        }
        boolean isFound = false;
        for (KnetTarget target : chosen) {
            isFound |= fuzz(target, seconds / chosen.size());
        }
        return isFound ? FOUND : 0;
    }

    private boolean fuzz(KnetTarget target, int targetSeconds) throws IOException, InterruptedException {
        Fuzzer fuzzer = new Fuzzer(work, target.label());
        KnetSeeds.make(target, recordings, (name, input) -> {
            try {
                fuzzer.addSeed(name, input);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return fuzzer.run(target.entry(), targetSeconds);
    }
}
