package carousel.itest.simulator.command;

import carousel.itest.simulator.check.Miss;
import carousel.itest.simulator.check.Violation;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.release.MissedRun;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How an experiment ended.
 *
 * @param violation the violation that ended the run, or else the first miss, or null
 * @param isComplete whether the run reached its end, with or without misses
 */
record Outcome(
        long seed,
        Experiment experiment,
        double wallSeconds,
        @Nullable Throwable violation,
        boolean isComplete) {
    /** Runs an experiment. */
    static Outcome of(Experiment experiment, long seed) {
        long beginNanos = System.nanoTime();
        Throwable violation;
        boolean isComplete = false;
        try {
            experiment.runAllowingMisses();
            isComplete = true;
            List<Miss> misses = experiment.simulation().misses.list();
            violation = misses.isEmpty() ? null : new Violation(misses.get(0).report());
        } catch (AssertionError | RuntimeException broken) {
            violation = broken;
        }
        return new Outcome(seed, experiment, (System.nanoTime() - beginNanos) / 1e9, violation, isComplete);
    }

    /** Repeats a run with Corosync's timing, if it has the link layer and only misses. */
    Optional<MissedRun> compareMisses() {
        return isComplete && violation != null && experiment.plan().linkLayer() != null
                ? Optional.of(MissedRun.of(experiment, seed))
                : Optional.empty();
    }

    double simulatedSeconds() {
        return experiment.simulation().nowNanos() / 1e9;
    }

    /** Returns the first line of the violation, which begins with the property, or with the class of an exception. */
    String summary() {
        String message = violation instanceof AssertionError
                ? String.valueOf(violation.getMessage())
                : String.valueOf(violation);
        return message.lines().findFirst().orElse("");
    }
}
