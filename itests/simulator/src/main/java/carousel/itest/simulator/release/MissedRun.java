package carousel.itest.simulator.release;

import carousel.itest.simulator.check.Miss;
import carousel.itest.simulator.check.Violation;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.Plan;
import carousel.totem.internal.TotemComponent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A run with the link layer that had misses but no violation.
 *
 * @param stallMillis its longest stall
 * @param corosyncStallMillis the longest stall of the same plan and seed with Corosync's timing
 * @param tokenMillis the token timeout, with the coefficient
 */
public record MissedRun(List<Miss> misses, long stallMillis, long corosyncStallMillis, long tokenMillis) {
    /** Repeats a finished experiment with Corosync's timing, and compares the two. */
    public static MissedRun of(Experiment finished, long seed) {
        Plan plan = finished.plan().withCorosyncTiming();
        Experiment corosync = new Experiment(plan, seed, new TotemComponent(plan.start()));
        try {
            corosync.runAllowingMisses();
        } catch (Violation expected) {
            // Daemons need not keep Carousel's properties. A shorter run can only make the comparison stricter.
        }
        return new MissedRun(
                finished.simulation().misses.list(),
                finished.longestStallMillis(),
                corosync.longestStallMillis(),
                finished.settings().tokenMillis());
    }

    /** Returns why this one run fails the release criterion, if it does. */
    public Optional<String> objection() {
        if (has(Miss.Kind.FORBIDDEN)) {
            return Optional.of("no such miss is allowed");
        }
        if (has(Miss.Kind.NAMED_STALL) && stallMillis > corosyncStallMillis) {
            return Optional.of("Corosync's timing does not stall as long");
        }
        if (stallMillis > 2 * corosyncStallMillis && stallMillis > corosyncStallMillis + tokenMillis) {
            return Optional.of("the stall is more than twice as long");
        }
        return Optional.empty();
    }

    private boolean has(Miss.Kind kind) {
        return misses.stream().anyMatch(miss -> miss.kind() == kind);
    }

    /** Describes the misses, their sizes and the verdict in one line. */
    public String summary() {
        return misses.stream().map(Miss::summary).collect(Collectors.joining("; "))
                + "; longest stall " + stallMillis + " ms, with Corosync's timing " + corosyncStallMillis + " ms; "
                + objection()
                        .map(reason -> "FAILS the release criterion: " + reason)
                        .orElse("allowed if it is rare");
    }
}
