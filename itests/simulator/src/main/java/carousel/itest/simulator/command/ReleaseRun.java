package carousel.itest.simulator.command;

import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.Plan;
import carousel.itest.simulator.release.ExactScenario;
import carousel.itest.simulator.release.ReleaseCriterion;
import carousel.totem.internal.TotemComponent;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Runs all parts of the release criterion, also after one has failed. */
final class ReleaseRun {
    private static final List<String> TABLES = List.of(
            "--fault-table --no-baseline --nodes 5",
            "--fault-table --tolerant --nodes 3 --minutes 0.5",
            "--tolerance-table --nodes 3 --seed 1",
            "--tolerance-table --nodes 5 --seed 2",
            "--tolerance-table --nodes 8 --seed 4");

    private ReleaseRun() {}

    /**
     * Returns whether all parts passed.
     *
     * @param simulate runs the simulator with some options, and returns its exit status
     */
    static boolean run(
            long firstSeed, Function<List<String>, Plan> reader, ToIntFunction<String> simulate, PrintWriter out) {
        List<String> failed = new ArrayList<>();
        for (ExactScenario scenario : ExactScenario.values()) {
            Experiment experiment =
                    new Experiment(reader.apply(scenario.lines()), ExactScenario.SEED, new TotemComponent());
            Outcome outcome = Outcome.of(experiment, ExactScenario.SEED);
            out.println("scenario " + scenario + ": " + (outcome.violation() == null ? "ok" : outcome.summary()));
            if (outcome.violation() != null) {
                failed.add("scenario " + scenario);
            }
        }
        List<String> parts = new ArrayList<>(TABLES);
        parts.add("--links --first " + firstSeed + " --seeds " + ReleaseCriterion.LINK_SEEDS);
        for (String options : parts) {
            out.printf("%n./carousel simulate %s%n", options);
            out.flush();
            if (simulate.applyAsInt(options) != 0) {
                failed.add(options);
            }
        }
        out.println(
                failed.isEmpty()
                        ? "the release criterion is met"
                        : "the release criterion FAILS in: " + String.join("; ", failed));
        out.flush();
        return failed.isEmpty();
    }
}
