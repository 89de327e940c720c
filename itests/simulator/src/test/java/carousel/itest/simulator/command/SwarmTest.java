package carousel.itest.simulator.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.check.Miss;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.Plan;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.totem.internal.TotemComponent;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Many simulations with mixed faults and fixed seeds. {@code ./carousel explore} runs new ones.
 */
@Tag("long")
class SwarmTest {
    @Test
    void propertiesHoldForRandomSeeds() {
        ProgramRun run = ProgramRun.of("--seeds", "30", "--first", "100001");
        assertEquals(0, run.status(), run.toString());
        assertTrue(run.out().endsWith("every property held" + System.lineSeparator()), run.toString());
    }

    /** With faults of nodes, satellites and the connections between them; .ci/simulations runs more. */
    @Test
    void satellitesReceiveTheSameMessagesAsTheirParents() {
        ProgramRun run = ProgramRun.of("--satellites", "6", "--seeds", "15", "--minutes", "0.4", "--first", "200001");
        assertEquals(0, run.status(), run.toString());
    }

    /** The clock of the isolated node is far too slow, so its lease outlasts the promises. */
    @Test
    void listsEveryFailingSeedByProperty(@TempDir Path directory) throws IOException {
        Path scenario = Files.write(
                directory.resolve("scenario"),
                List.of("links 1", "traffic none", "seconds 12", "at 5 partition 3", "at 5 drift 3 -50%"));

        ProgramRun run = ProgramRun.of("--scenario", scenario.toString(), "--seeds", "12");

        assertEquals(1, run.status(), run.toString());
        assertTrue(run.out().startsWith("V-1: 1 2 3 4 5 6 7 8 9 10 11 12"), run.toString());
        assertTrue(run.err().contains("seed 12: V-1: node 3 is quorate"), run.toString());
    }

    static List<String> regressions() throws IOException {
        try (InputStream file = SwarmTest.class.getResourceAsStream("/seeds/regression.seeds")) {
            return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("regressions")
    void propertiesHoldForRegressionSeeds(String options) {
        ProgramRun run = ProgramRun.of(options.split(" ", -1));
        assertEquals(0, run.status(), run.toString());
    }

    /** Scenario 6. */
    @Test
    void scenario06_formsAStableRingOf64Nodes() {
        ProgramRun run = ProgramRun.of("--no-faults", "--nodes", "64", "--minutes", "0.2");
        assertEquals(0, run.status(), run.toString());
        assertTrue(run.out().contains("of 64 members"), run.toString());
    }

    @ParameterizedTest
    @CsvSource({"2, true, RARE, true", "3, true, RARE, false", "1, false, RARE, false", "1, true, FORBIDDEN, false"})
    void allowsOnlyRareMissesAndPrintsTheirSize(int seeds, boolean allowsMisses, Miss.Kind kind, boolean passes)
            throws PlanFormatException, InterruptedException {
        Plan plan = PlanReader.read(List.of("links 1", "traffic none", "seconds 5"), 0, 0);
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        SwarmRun swarm = new SwarmRun(
                seed -> {
                    Experiment experiment = new Experiment(plan, seed, new TotemComponent());
                    experiment.simulation().misses.add(kind, "V-2: an overlap", 60);
                    return Outcome.of(experiment, seed);
                },
                1,
                seeds,
                allowsMisses,
                out,
                false);
        swarm.run(1);
        assertEquals(passes, swarm.printSummary(out, 1), text::toString);
        assertTrue(text.toString().contains("seed 1: V-2: an overlap (60 ms late)"), text::toString);
    }
}
