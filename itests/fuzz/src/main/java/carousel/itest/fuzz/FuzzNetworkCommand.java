package carousel.itest.fuzz;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the fuzzer over each {@link NetworkTarget} in turn. */
@Command(
        name = "carousel fuzz network",
        description = {
            "Tests the parsers of satellite frames, TCP links, internal process groups and cluster changes with a"
                    + " coverage-guided fuzzer (Jazzer). The corpus is kept for the next run.",
            "Targets: satellite, tcp, maglev, parents, console, administration, singletons, cluster."
        })
public final class FuzzNetworkCommand extends FuzzCommand<NetworkTarget> {
    /** This check of Jazzer throws a NullPointerException in Netty's queues. The parsers do not use Unsafe. */
    private static final String WITHOUT_UNSAFE_CHECKS =
            "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.UnsafeSanitizer";

    @Option(names = "--target", paramLabel = "NAME", description = "run only this target")
    private String only = "";

    private FuzzNetworkCommand() {
        super(List.of(NetworkTarget.values()), NetworkTarget::label);
    }

    /** Runs the fuzzer and exits with the result. */
    public static void main(String[] arguments) {
        new FuzzNetworkCommand().runAndExit(arguments);
    }

    @Override
    String selectedLabel() {
        return only;
    }

    @Override
    boolean fuzz(NetworkTarget target, Fuzzer fuzzer, int targetSeconds) throws IOException, InterruptedException {
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            fuzzer.addSeed(Integer.toString(i), seeds.get(i));
        }
        return fuzzer.run(target.entry(), targetSeconds, WITHOUT_UNSAFE_CHECKS);
    }
}
