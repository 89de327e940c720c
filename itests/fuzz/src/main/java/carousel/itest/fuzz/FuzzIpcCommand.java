package carousel.itest.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the fuzzer over the IPC server. */
@Command(
        name = "carousel fuzz ipc",
        description = {
            "Tests the IPC server's services with a coverage-guided fuzzer (Jazzer), starting from recorded requests of C"
                    + " clients. The corpus is kept for the next run.",
        })
public final class FuzzIpcCommand extends FuzzCommand<Class<?>> {
    @Option(
            names = "--recordings",
            paramLabel = "DIR",
            required = true,
            description = "directory with the IPC recordings that seed the corpus")
    private Path recordings = Path.of("");

    private FuzzIpcCommand() {
        super(List.of(IpcTarget.class), target -> "ipc");
    }

    /** Runs the fuzzer and exits with the result. */
    public static void main(String[] arguments) {
        new FuzzIpcCommand().runAndExit(arguments);
    }

    @Override
    String selectedLabel() {
        return "";
    }

    @Override
    boolean fuzz(Class<?> target, Fuzzer fuzzer, int targetSeconds) throws IOException, InterruptedException {
        for (Map.Entry<String, byte[]> seed : IpcSeeds.read(recordings).entrySet()) {
            fuzzer.addSeed(seed.getKey(), seed.getValue());
        }
        return fuzzer.run(target, targetSeconds);
    }
}
