package carousel.itest.doubles;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedsTest {
    @Test
    void appendsRegressionSeeds() {
        assertIterableEquals(List.of(1, 2, 3, 8100), Seeds.range(1, 3, 8100));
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
