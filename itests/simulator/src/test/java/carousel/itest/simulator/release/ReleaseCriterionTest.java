package carousel.itest.simulator.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.itest.simulator.check.Miss;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.totem.internal.TotemComponent;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseCriterionTest {
    @ParameterizedTest
    @CsvSource({
        "RARE, 24300, 8400, true",
        "RARE, 16800, 8400, false",
        "RARE, 16801, 8400, true",
        "RARE, 5300, 1000, false",
        "RARE, 5301, 1000, true",
        "NAMED_STALL, 35800, 35800, false",
        "NAMED_STALL, 35801, 35800, true",
        "FORBIDDEN, 0, 35800, true"
    })
    void oneRunFailsByItsKindAndItsStall(Miss.Kind kind, long stallMillis, long corosyncMillis, boolean fails) {
        List<Miss> misses = List.of(new Miss("W-5", Miss.Kind.RARE, "", 1), new Miss("W-4", kind, "", 1));
        assertEquals(
                fails,
                new MissedRun(misses, stallMillis, corosyncMillis, 4300)
                        .objection()
                        .isPresent());
    }

    @ParameterizedTest
    @CsvSource({"40, 2", "1000, 2", "1001, 3", "3000, 8"})
    void missesStayBelowThreeInAThousand(int seeds, long allowed) {
        assertEquals(allowed, ReleaseCriterion.allowedMisses(seeds));
    }

    @Test
    void seedsDependOnlyOnTheVersionNumber() {
        assertEquals(10_600_000_000L, ReleaseCriterion.firstSeed("0.6.0"));
        assertEquals(10_600_000_000L, ReleaseCriterion.firstSeed("0.6.0+git20270101.1"));
        assertEquals(10_600_100_000L, ReleaseCriterion.firstSeed("0.6.1"));
        assertThrows(IllegalArgumentException.class, () -> ReleaseCriterion.firstSeed("0.6"));
    }

    @Test
    void comparesWithTheSameFaultUnderCorosyncsTiming() throws PlanFormatException {
        Experiment experiment =
                new Experiment(PlanReader.read(ExactScenario.POWER_LOSS.lines(), 0, 0), 1, new TotemComponent());
        experiment.run();
        MissedRun run = MissedRun.of(experiment, 1);
        assertEquals(4200, (double) run.stallMillis(), 700);
        assertEquals(7800, (double) run.corosyncStallMillis(), 700);
    }
}
