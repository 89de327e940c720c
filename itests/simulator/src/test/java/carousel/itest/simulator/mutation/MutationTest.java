package carousel.itest.simulator.mutation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.Plan;
import carousel.totem.internal.TotemComponent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each deliberate mistake is found, within few seeds. */
@Tag("long")
class MutationTest {
    private static final int MAX_SEEDS = Integer.getInteger("totem.mutation.seeds", 60);
    private static final int MILLIS = 20_000;

    @TempDir
    Path directory = Path.of("");

    static List<Mutation> mistakes() {
        return Mistakes.ALL;
    }

    static List<Mutation> voteMistakes() {
        return Mistakes.VOTES;
    }

    private interface Run {
        @Nullable
        Throwable of(long seed) throws ReflectiveOperationException;
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void detectsTotemBug(Mutation mistake) throws IOException, ReflectiveOperationException {
        try (MutantLoader mutant = MutantLoader.ofTotem(mistake, directory)) {
            find(mistake, seed -> run(mutant, seed));
        }
    }

    @ParameterizedTest
    @MethodSource("voteMistakes")
    void detectsQuorumBug(Mutation mistake) throws IOException, ReflectiveOperationException {
        try (MutantLoader mutant = MutantLoader.ofQuorum(mistake, directory)) {
            find(mistake, seed -> {
                Plan plan = Plan.mixed(seed, 0, MILLIS);
                return run(new Experiment(plan, seed, new TotemComponent(plan.start()), mutant::counter));
            });
        }
    }

    private static void find(Mutation mistake, Run run) throws ReflectiveOperationException {
        Throwable violation = null;
        for (long seed = 1; seed <= MAX_SEEDS && violation == null; seed++) {
            violation = run.of(seed);
        }
        assertNotNull(violation, "no seed up to " + MAX_SEEDS + " finds: " + mistake);
        if (Boolean.getBoolean("totem.mutation.tell")) {
            System.out.println(mistake + " => "
                    + String.valueOf(violation.getMessage()).lines().limit(2).toList());
        }
    }

    /** The way of loading is not what the checker finds. */
    @Test
    void passesWithoutAMutation() throws IOException, ReflectiveOperationException {
        Mutation nothing = Mutation.of("nothing", "SequenceNumber", "final class", "final class");
        try (MutantLoader mutant = MutantLoader.ofTotem(nothing, directory)) {
            for (long seed = 1; seed <= 10; seed++) {
                Throwable violation = run(mutant, seed);
                assertFalse(violation != null, () -> "seed violates: " + violation);
            }
        }
    }

    private static @Nullable Throwable run(MutantLoader mutant, long seed) throws ReflectiveOperationException {
        Plan plan = Plan.mixed(seed, 0, MILLIS);
        return run(new Experiment(plan, seed, mutant.factory(plan.start())));
    }

    private static @Nullable Throwable run(Experiment experiment) {
        try {
            experiment.run();
            return null;
        } catch (AssertionError violation) {
            return violation;
        }
    }
}
