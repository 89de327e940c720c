package carousel.itest.doubles;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeedsTest {
    @ParameterizedTest
    @CsvSource({"false, '[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 8100]'", "true, '[1, 2, 8100]'"})
    void quickRunHasATenthOfTheSeedsAndAllRegressionSeeds(boolean isQuick, String seeds) {
        String before = System.getProperty("carousel.quick", "false");
        System.setProperty("carousel.quick", String.valueOf(isQuick));
        try {
            assertEquals(
                    seeds,
                    StreamSupport.stream(Seeds.range(1, 11, 8100).spliterator(), false)
                            .toList()
                            .toString());
            assertEquals(!isQuick, Seeds.areComplete());
        } finally {
            System.setProperty("carousel.quick", before);
        }
    }

    @Test
    void explorationReplacesAllSeeds() {
        System.setProperty("carousel.firstSeed", "70");
        System.setProperty("carousel.seeds", "2");
        try {
            assertIterableEquals(List.of(70, 71), Seeds.range(1, 3, 8100));
        } finally {
            System.clearProperty("carousel.firstSeed");
            System.clearProperty("carousel.seeds");
        }
    }

    @Test
    void reportsASeedAsPassedOnlyIfTheLoopContinues() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int seed : Seeds.reported(7, 5, new PrintStream(out, true, UTF_8))) {
            if (seed == 8) {
                break;
            }
        }
        assertEquals(
                List.of("running seed 7", "passed seed 7", "running seed 8"),
                out.toString(UTF_8).lines().toList());
    }
}
