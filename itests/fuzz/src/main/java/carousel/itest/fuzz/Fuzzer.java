package carousel.itest.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs Jazzer on one target in a separate process. */
final class Fuzzer {
    private static final int MAX_INPUT_BYTES = 8192;
    private static final int SECONDS_PER_INPUT = 20;
    private static final int MAX_MEMORY_MEGABYTES = 2048;

    /** In a shorter run, the optimizing compiler takes more CPU time than it saves. */
    private static final int MIN_SECONDS_FOR_C2 = 30;

    private final Path directory;
    private final Path corpus;
    private final Path findings;
    private final String label;

    /**
     * Creates the target's directories.
     *
     * @param work the directory for the inputs and logs of all targets
     */
    Fuzzer(Path work, String label) throws IOException {
        this.label = label;
        directory = work.resolve(label);
        corpus = Files.createDirectories(directory.resolve("corpus"));
        findings = Files.createDirectories(directory.resolve("findings"));
    }

    /** Adds a seed input. */
    void addSeed(String name, byte[] input) throws IOException {
        Files.write(corpus.resolve("seed-" + name), input);
    }

    /**
     * Runs the fuzzer and prints the result.
     *
     * @return whether a fault was found
     */
    boolean run(Class<?> entry, int seconds, String... jazzerOptions) throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (seconds < MIN_SECONDS_FOR_C2 ? 1 : 4),
                "-cp",
                Objects.requireNonNull(System.getProperty("java.class.path")),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + entry.getName(),
                "--instrumentation_includes=carousel.**:org.tukaani.**:org.apache.commons.compress.**",
                "--reproducer_path=" + findings,
                "-artifact_prefix=" + findings + "/",
                "-max_total_time=" + seconds,
                "-max_len=" + MAX_INPUT_BYTES,
                "-timeout=" + SECONDS_PER_INPUT,
                "-rss_limit_mb=" + MAX_MEMORY_MEGABYTES,
                "-print_final_stats=1",
                corpus.toString()));
        command.addAll(List.of(jazzerOptions));
        int status = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        String runs = "no";
        try (Stream<String> lines = Files.lines(log)) {
            runs = lines.filter(line -> line.startsWith("stat::number_of_executed_units:"))
                    .map(line -> line.replaceAll("[^0-9]", ""))
                    .reduce((first, last) -> last)
                    .orElse("no");
        }
        System.out.println(label + ": " + runs + " inputs, "
                + (status == 0
                        ? "nothing found"
                        : "failed with exit status " + status + "; see " + log + " and " + findings));
        return status != 0;
    }
}
