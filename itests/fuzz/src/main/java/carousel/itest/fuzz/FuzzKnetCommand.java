package carousel.itest.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the fuzzer over each knet target in turn, in separate processes. */
@Command(
        name = "carousel fuzz knet",
        description = {
            "Tests the knet receive path with a coverage-guided fuzzer (Jazzer), starting from recorded libknet traffic."
                    + " The corpus is kept for the next run.",
            "Targets: clear, sealed, sequence, crypto, decompressor."
        })
public final class FuzzKnetCommand extends FuzzCommand<KnetTarget> {
    @Option(names = "--target", paramLabel = "NAME", description = "run only this target")
    private String only = "";

    @Option(
            names = "--recordings",
            paramLabel = "DIR",
            required = true,
            description = "directory with the libknet recordings that seed the corpus")
    private Path recordings = Path.of("");

    private FuzzKnetCommand() {
        super(List.of(KnetTarget.values()), KnetTarget::label);
    }

    /** Runs the fuzzer and exits with the result. */
    public static void main(String[] arguments) {
        new FuzzKnetCommand().runAndExit(arguments);
    }

    @Override
    String selectedLabel() {
        return only;
    }

    @Override
    boolean fuzz(KnetTarget target, Fuzzer fuzzer, int targetSeconds) throws IOException, InterruptedException {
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
