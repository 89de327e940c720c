package carousel.itest.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the fuzzer over each {@link NetworkTarget} in turn. */
@Command(
        name = "carousel fuzz network",
        description = {
            "Tests the parsers of satellite frames, TCP links, internal process groups and cluster changes with a"
                    + " coverage-guided fuzzer (Jazzer). The corpus is kept for the next run.",
            "Targets: satellite, tcp, maglev, parents, console, administration, singletons, cluster."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:no fault was found", "1:a fault was found; the output names the input", "2:usage error"})
public final class FuzzNetworkCommand implements Callable<Integer> {
    private static final int FOUND = 1;

    /** This check of Jazzer throws a NullPointerException in Netty's queues. The parsers do not use Unsafe. */
    private static final String WITHOUT_UNSAFE_CHECKS =
            "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.UnsafeSanitizer";

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "60",
            description = "total run time of all targets in seconds (default: 60)")
    private int seconds;

    @Option(names = "--target", paramLabel = "NAME", description = "run only this target")
    private String only = "";

    @Option(
            names = "--work",
            paramLabel = "DIR",
            required = true,
            description = "directory for the corpus, findings and logs")
    private Path work = Path.of("");

    private FuzzNetworkCommand() {}

    /** Runs the fuzzer and exits with the result. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new FuzzNetworkCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<NetworkTarget> chosen = Stream.of(NetworkTarget.values())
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
        for (NetworkTarget target : chosen) {
            Fuzzer fuzzer = new Fuzzer(work, target.label());
            List<byte[]> seeds = target.seeds();
            for (int i = 0; i < seeds.size(); i++) {
                fuzzer.addSeed(Integer.toString(i), seeds.get(i));
            }
            isFound |= fuzzer.run(target.entry(), seconds / chosen.size(), WITHOUT_UNSAFE_CHECKS);
        }
        return isFound ? FOUND : 0;
    }
}
