package carousel.itest.fuzz;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replays the seeds and the stored corpus of each network target. */
class NetworkCorpusTest {
    private static final Path CORPUS = Path.of("src/test/resources/corpus");

    @ParameterizedTest
    @EnumSource
    void seedsKeepTheInvariants(NetworkTarget target) {
        List<byte[]> seeds = target.seeds();
        assertFalse(seeds.isEmpty());
        for (int i = 0; i < seeds.size(); i++) {
            run(target, "seed " + i, seeds.get(i));
        }
    }

    @ParameterizedTest
    @EnumSource
    void storedInputsKeepTheInvariants(NetworkTarget target) throws IOException {
        List<Path> inputs;
        try (Stream<Path> files = Files.list(CORPUS.resolve(target.label()))) {
            inputs = files.sorted().toList();
        }
        assertFalse(inputs.isEmpty());
        for (Path input : inputs) {
            run(target, input.toString(), Files.readAllBytes(input));
        }
    }

    private static void run(NetworkTarget target, String name, byte[] input) {
        assertDoesNotThrow(
                () -> target.entry()
                        .getMethod("fuzzerTestOneInput", byte[].class)
                        .invoke(null, (Object) input),
                name);
    }
}
